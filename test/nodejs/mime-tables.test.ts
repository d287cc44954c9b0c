import { execFileSync } from '../support/child-process.ts'
import { readFileSync, symlinkSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { withMimeTables } from '../../nodejs/modules/mime-tables.ts'
import { output, project, runIn } from './support/programs.ts'

test('only known versions of mime-types get precomputed tables', () => {
  const file = resolve('node_modules/mime-types/index.js')
  const source = readFileSync(file, 'utf8')
  expect(withMimeTables(file, source)).toContain('"html":"text/html"')
  expect(withMimeTables(file, source).split('\n')).toHaveLength(source.split('\n').length)
  expect(withMimeTables(file, `${source};`)).toBe(`${source};`)
})

test.for([
  ['unchanged', ''],
  ['extended', `require('mime-db')['text/own'] = { extensions: ['own'] }`],
  [
    'replaced',
    `require.cache[require.resolve('mime-db')] = { loaded: true, exports: { 'a/b': { extensions: ['own'] } } }`,
  ],
])('mime-types has the same tables as in Node on every start, with mime-db %s', async ([, setup]) => {
  const folder = project({
    'n1.cjs': `${setup}
      const mime = require('mime-types')
      const isShared = mime.extensions['text/html'] === require('mime-db')['text/html']?.extensions
      const hash = require('node:crypto').createHash('sha1').update(JSON.stringify(mime)).digest('hex')
      console.log([hash, isShared, mime.lookup('own'), mime.lookup('constructor')].join())
      mime.types.own = 'left/over'
      mime.extensions['text/html']?.push('left')`,
  })
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'))
  const expected = String(execFileSync(process.execPath, [join(folder, 'n1.cjs')])).trim()
  for (let start = 1; start <= 3; start++)
    expect(output(await runIn(folder, ['n1'], { extension: 'cjs' }))).toEqual([expected])
})
