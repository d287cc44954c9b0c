import { createECDH } from 'node:crypto'
import domain from 'node:domain'
import { rmSync, writeFileSync } from 'node:fs'
import inspector from 'node:inspector'
import Module, { createRequire } from 'node:module'
import { resolve } from 'node:path'
import vm from 'node:vm'
import { tried } from './support/tell.mjs'

const context = vm.createContext({ count: 1, Math: 'own' })
vm.runInContext('var doubled = count * 2; function next() { return ++count }', context)
console.log(context.next(), JSON.stringify(context), vm.isContext(context))
console.log(vm.runInNewContext('[typeof process, typeof global, typeof setTimeout].join()'))
console.log(Math.abs(vm.runInNewContext('Date.now()') - Date.now()) < 60_000)
console.log(
  vm.runInThisContext('process') === process,
  vm.compileFunction('return [a]', ['a'])(1).constructor === Array,
)
await tried('timeout', () => vm.runInNewContext('try { for (;;); } catch {}', {}, { timeout: 2 }))
await tried('syntax', () => new vm.Script('a b'))
console.log(inspector.url(), process.binding('util').isMap(new Map()))

const require = createRequire(resolve('index.js'))
writeFileSync('made.json', '[1]')
writeFileSync('made.cjs', `module.exports = require('./made.json')`)
writeFileSync('made.mjs', `export default await (await import('./made.cjs')).default`)
console.log(require('./made.cjs'), (await import(resolve('made.mjs'))).default)
writeFileSync('gone.cjs', '')
rmSync('gone.cjs')
await tried('deleted', () => import(resolve('gone.cjs')).catch(({ code }) => code))
console.log((await import('data:text/javascript,export default 7')).default)
const compiled = new Module('text')
compiled._compile('exports.value = 8', resolve('text.cjs'))
console.log(compiled.exports)
writeFileSync(
  'site.cjs',
  `const before = Error.prepareStackTrace
  Error.prepareStackTrace = (_, frames) => frames[0].getFileName()
  module.exports = new Error().stack === __filename
  Error.prepareStackTrace = before`,
)
console.log(require('./site.cjs'))

const [one, other] = [createECDH('prime256v1'), createECDH('prime256v1')]
const keys = [one.generateKeys(), other.generateKeys()]
console.log(one.computeSecret(keys[1]).equals(other.computeSecret(keys[0])), keys[0].equals(keys[1]))
domain
  .create()
  .on('error', ({ name }) => console.log('domain', name))
  .run(() => setTimeout(() => JSON.parse('')))
