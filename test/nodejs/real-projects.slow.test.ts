import { builtinModules } from 'node:module'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { describe, expect, test } from 'vitest'
import { nodeProgram } from '../../nodejs/node-program.ts'
import type { NodeProgramOptions } from '../../nodejs/program-options.ts'
import { simulation } from '../../runner/testing/index.ts'
import { spawn } from '../support/child-process.ts'
import { outcomes } from './support/outcomes.ts'
import { output, project, runIn } from './support/programs.ts'
import * as fc from 'fast-check'
import { shellWords } from '../../nodejs/helpers/command-line.ts'

/** Runs the first file. Returns what it printed, followed by the findings. */
async function start(files: Record<string, string>, options: NodeProgramOptions = {}) {
  const folder = project(files)
  const machine = () => nodeProgram(join(folder, Object.keys(files)[0]!), options)
  const world = await runIn(folder, [], { nodes: [{ id: 'n1', role: 'server', machine }], untilMs: 100 })
  const lines = [...new Set([...output(world), ...world.findings.map(({ summary }) => summary)])]
  return { lines, notices: world.node('n1').listCaveats().join('\n'), folder }
}

const printFile = (path: string): string =>
  `console.log(require('fs').readFileSync(require('path').join(__dirname, '${path}'), 'utf8'));`
const packageOf = (name: string, source: string): Record<string, string> => ({
  [`node_modules/${name}/package.json`]: '{}',
  [`node_modules/${name}/index.js`]: source,
})

describe('in a workspace', () => {
  const workspace = { '.git/HEAD': '', 'apps/api/package.json': '{}', 'config/word': 'root' }

  test('files above the project and hoisted packages have paths that do not depend on the host', async () => {
    const { lines } = await start({
      'apps/api/main.cjs': `${printFile('../../config/word')} require('hoisted')
        require('fs').writeFileSync('own', __dirname); ${printFile('../../apps/api/own')}
        console.log(require('fs').existsSync('../../.env'), process.env.HOME)`,
      ...workspace,
      '.env': '',
      ...packageOf('hoisted', `console.log(__filename); ${printFile('package.json')}`),
    })
    expect(lines).toEqual(['root', '/node_modules/hoisted/index.js', '{}', '/app', 'false /root'])
  })

  test('an ambiguous path outside the package is a doubt, which setting cwd resolves', async () => {
    const files = {
      'apps/api/main.cjs': `${printFile('../../config/word')} console.log(__dirname, process.cwd())`,
      ...workspace,
      'apps/config/word': 'near',
    }
    expect((await start(files)).notices).toContain('Set "cwd"')
    expect(await start(files, { cwd: '../..' })).toMatchObject({ lines: ['root', '/app/apps/api /app'], notices: '' })
  })

  test('a build directory with its own package.json can read files from sibling build directories', async () => {
    const files = { '.output/server/main.cjs': printFile('../public/word'), '.output/server/package.json': '{}' }
    expect((await start({ ...files, '.output/public/word': 'ok', '.gitignore': '.output' })).lines).toEqual(['ok'])
  })

  test('a pnpm .bin wrapper runs in the directory of the package that installed it', async () => {
    const { lines } = await start({
      'apps/api/node_modules/.bin/tool': '#!/bin/sh\nexec node  "$basedir/../../../../node_modules/tool/index.js" "$@"',
      ...workspace,
      'apps/api/word': 'api',
      ...packageOf('tool', `console.log(require('fs').readFileSync('word', 'utf8'))`),
    })
    expect(lines).toEqual(['api'])
  })
})

test.each(['./src/*.js', './dist/*.js'])('#imports that name %s find the TypeScript source', async (target) => {
  const { lines } = await start({
    'main.mjs': `import '#lib/word'`,
    'package.json': JSON.stringify({ type: 'module', imports: { '#lib/*': { node: target } } }),
    'src/word.ts': `console.log('ok')`,
  })
  expect(lines).toEqual(['ok'])
})

test('NODE_OPTIONS preloads modules, and NODE_PATH finds them', async () => {
  const files = {
    'main.cjs': `require('lib/word')`,
    'src/lib/word.js': 'console.log(2)',
    'first.cjs': 'console.log(1)',
  }
  const env = { NODE_OPTIONS: '--enable-source-maps -r ./first.cjs', NODE_PATH: 'none:src' }
  expect((await start(files, { env })).lines).toEqual(['1', '2'])
})

describe('a missing preload is reported with its origin:', () => {
  const files = {
    'main.cjs': '',
    'parent.cjs': `require('child_process').fork('main.cjs', { env: { NODE_OPTIONS: '-r gone' } })`,
    'apm.env': 'NODE_OPTIONS="--require gone/init"',
    'other.env': 'PORT=1',
  }
  test.each<[string, NodeProgramOptions]>([
    ["'gone/init'. NODE_OPTIONS preloads it, and is set by envFile 'apm.env'", { envFile: ['apm.env', 'other.env'] }],
    [
      'NODE_OPTIONS preloads it, and is set by the env option',
      { envFile: 'apm.env', env: { NODE_OPTIONS: '--import ./gone.js' } },
    ],
    ["'gone'. It is preloaded by the preload option", { preload: ['gone'] }],
  ])('%s', async (expected, options) => {
    const printed = (await start(files, options)).lines.join('\n')
    expect(printed).toContain(expected)
    expect(printed).not.toContain('/app/index.js')
  })

  test('a parent process', async () => {
    const { 'parent.cjs': parent, ...others } = files
    const { lines } = await start({ 'parent.cjs': parent, ...others })
    expect(lines.join('\n')).toContain('NODE_OPTIONS preloads it, and is set by the parent process')
  })

  test('the suggested option turns it off', async () => {
    expect((await start(files, { envFile: 'apm.env', env: { NODE_OPTIONS: '' } })).lines).toEqual([])
  })
})

test("call sites and the error for a missing module have none of the host's paths", async () => {
  const { lines } = await start({
    'main.cjs': `try { require(__dirname + '/none') } catch (error) { console.log(error.message) }
      console.log(require('util').getCallSites?.()[0].scriptName ?? __filename)
      Error.prepareStackTrace = (_, [frame]) => frame.getFileName(); console.log(new Error().stack)`,
  })
  expect(lines).toEqual(["Cannot find module '/app/none'", 'Require stack:', '- /app/main.cjs', '/app/main.cjs'])
})

test('every random function of node:crypto repeats, and promise hooks end with their program', async () => {
  const folder = project({
    'n1.cjs': `require('v8').promiseHooks.onInit(() => process.uptime())
      for (const [name, draw] of Object.entries(require('crypto')))
        if (/^random(?!Fill)/.test(name)) console.log(draw(/UUID/.test(name) ? {} : 16))`,
  })
  const first = output(await runIn(folder, ['n1'], { extension: 'cjs' }))
  expect(first.length).toBeGreaterThan(2)
  expect(output(await runIn(folder, ['n1'], { extension: 'cjs' }))).toEqual(first)
})

test('processes of one node generate different RSA keys', async () => {
  const source = `if (!process.send) require('child_process').fork(__filename)
    console.log(require('crypto').generateKeyPairSync('rsa', { modulusLength: 512 }).publicKey.export({ format: 'jwk' }).n)`
  expect((await start({ 'main.cjs': source })).lines).toEqual(Array(2).fill(expect.stringMatching(/^[\w-]{86}$/)))
})

test('the files option adds and overrides modules', async () => {
  const files = { 'main.cjs': `console.log(require('./config'), require('./new.cjs'))`, 'config.json': '"production"' }
  expect((await start(files, { files: { 'config.json': '"test"', 'new.cjs': 'module.exports = 1' } })).lines).toEqual([
    'test 1',
  ])
})

test('the modules option replaces packages, built-in modules and files, and can disable a package', async () => {
  const { lines } = await start(
    {
      'main.mjs': `import a from 'real'; import b from 'node:wasi'; import c from './c.mjs'; import { use } from 'absent/part'
        console.log(a, b, c); try { use() } catch {}`,
      'c.mjs': '',
      'fake.cjs': `module.exports = 'wrapped-' + require('real')`,
      ...packageOf('real', 'module.exports = 1'),
    },
    { modules: { real: './fake.cjs', wasi: './fake.cjs', './c.mjs': './fake.cjs', absent: false } },
  )
  expect(lines).toEqual(['wrapped-1 wrapped-1 wrapped-1', expect.stringContaining("absent.use can't run")])
})

test.each([
  [{ modules: ['a'] }, 'modules must be an object'],
  [{ modules: { a: './none.js' } }, 'modules.a: there is no file'],
  [{ commands: { git: true } }, 'commands.git must be the path'],
  [{ cwd: 'package.json' }, 'cwd: there is no directory'],
])('nodeProgram rejects the options %j', (options, message) => {
  expect(() => nodeProgram(join(project({ 'a.js': '' }), 'a.js'), options as never)).toThrow(message)
})

describe.each([
  `module.exports = require('./fast.node')`,
  `try { module.exports = require('./fast.node') } catch { throw new Error('Delete your lock file') }`,
])('an unsupported native addon, loaded by %s,', (source) => {
  const native = { ...packageOf('native', source), 'node_modules/native/fast.node': '' }

  test('fails only when it is called, with an error that suggests the modules option', async () => {
    const { lines } = await start({
      'main.mjs': `import { hash } from 'native'; console.log('loaded'); try { hash() } catch {}`,
      ...native,
    })
    expect(lines).toEqual(['loaded', expect.stringContaining("modules: { 'native':")])
  })

  test.each([`try { require('native') } catch { fallBack() }`, `import('native').catch(fallBack)`])(
    'lets a package that probes for it use its fallback: %s',
    async (probe) => {
      const user = packageOf(
        'user',
        `const fallBack = () => console.log('fallback'); exports.start = () => { ${probe} }`,
      )
      const { lines, notices } = await start({ 'main.cjs': `require('user').start()`, ...native, ...user })
      expect(lines).toEqual(['fallback'])
      expect(notices).toContain('n1 ran without the native addon of native.')
    },
  )
})

test('the error about the native addon of libsql names the drivers that run', async () => {
  const { lines } = await start({
    'main.cjs': `require('libsql').open()`,
    ...packageOf('libsql', `module.exports = require('./index.node')`),
    'node_modules/libsql/index.node': '',
  })
  expect(lines).toEqual([expect.stringContaining('For SQLite, use better-sqlite3 or node:sqlite')])
})

test('spawning a host executable fails unless the commands option maps it to a script', async () => {
  const files = {
    'main.cjs': `const { spawnSync, exec } = require('child_process'); console.log(spawnSync('git', ['a']).status)
      exec('A=1 git "b c"', (error, out) => console.log(error?.code ?? out))`,
    'git.mjs': 'console.log(process.env.A, process.argv[2])',
    'late.mjs': 'Promise.resolve().then(() => console.log(1))',
  }
  expect(await start(files)).toMatchObject({
    lines: ['null', '127'],
    notices: expect.stringContaining('no executable "git"'),
  })
  expect(await start(files, { commands: { git: './git.mjs' } })).toMatchObject({ lines: ['0', '1 b c'], notices: '' })
  expect((await start(files, { commands: { git: './late.mjs' } })).lines.join()).toContain('asynchronous work in "git"')
})

test('an uncaught error of a cluster worker fails the run', async () => {
  const source = `const cluster = require('cluster'); if (cluster.isPrimary) cluster.fork(); else throw new Error('bug')`
  expect((await start({ 'main.cjs': source })).lines).toEqual(['Error: bug'])
})

test('worker threads get different random numbers, and the order of their messages varies with the seed', async () => {
  const source = `import { Worker, parentPort } from 'node:worker_threads'
    const seen = new Set()
    if (parentPort) parentPort.postMessage(Math.random())
    else for (const name of 'ab') new Worker(import.meta.filename).on('message', (n) => console.log(name, seen.add(n).size))`
  expect(await outcomes(source, { seeds: 10 })).toEqual(['a 1 | b 2', 'b 1 | a 2'])
})

test('code run with node:vm is deterministic and leaks no declarations into the next run', async () => {
  const folder = project({
    'n1.cjs': `const vm = require('vm'); vm.runInThisContext('let once'); console.log(vm.runInNewContext('Math.random() + Date()'))`,
  })
  const first = output(await runIn(folder, ['n1'], { extension: 'cjs' }))
  expect(output(await runIn(folder, ['n1'], { extension: 'cjs' }))).toEqual([first[0]])
})

test('connecting to localhost instead of another node gives a hint about the environment variable to change', async () => {
  const folder = project({
    'n1.cjs': `setTimeout(() => require('net').connect(5432), 50)`,
    'db.cjs': `require('net').createServer().listen(5432)`,
  })
  const env = { DATABASE_URL: 'postgres://localhost:5432/shop', SITE: 'http://localhost:3000' }
  const { findings } = await runIn(folder, ['n1', 'db'], { extension: 'cjs', options: { env }, untilMs: 100 })
  expect(findings[0]!.summary).toContain('Change the host to db in DATABASE_URL, with')
})

test("a monitoring tool's hook for require also sees imports", async () => {
  const { lines, notices } = await start({
    'main.mjs': `import 'dd-trace'; import { name } from 'web'; console.log(name)`,
    ...packageOf('web', `exports.name = 'web'`),
    ...packageOf(
      'dd-trace',
      `const Module = require('module'), real = Module.prototype.require; Module.register('./hook.mjs')
      Module.prototype.require = function (id) { return Object.assign(real.call(this, id), { name: 'traced' }) }`,
    ),
  })
  expect(lines).toEqual(['traced'])
  expect(notices).toContain('some spans may be missing')
})

test("programs have Node's globals and the exports of its modules", async () => {
  const modules = builtinModules.filter((name) => !/^_|^node:|^(?:repl|wasi|trace_events)$/.test(name))
  const source = `const names = Object.getOwnPropertyNames(globalThis)
    for (const id of ${JSON.stringify(modules)})
      for (const key in require(id)) if (key[0] !== '_' && require(id)[key] != null) names.push(id + '.' + key)
    console.log(JSON.stringify(names))`
  const { lines, folder } = await start({ 'main.cjs': source })
  const real = JSON.parse(await text(spawn(process.execPath, [join(folder, 'main.cjs')]).stdout!)) as string[]
  const own = new Set(JSON.parse(lines.at(-1)!) as string[])
  // These would use the host's clock or disk. `mainModule` exists, but is not enumerable.
  const omitted = /^(?:Temporal|Storage|localStorage|sessionStorage|process.mainModule)$/
  expect(real.filter((name) => !own.has(name) && !omitted.test(name))).toEqual([])
})

test('single-quoted shell arguments round-trip through parsing', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string()), (words) => {
      expect(shellWords(words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' '))).toEqual(words)
    }),
  )
})

test('an addon that was never compiled names the way out', async () => {
  const native = { ...packageOf('native', `require('./out/fast')`), 'node_modules/native/binding.gyp': '' }
  const { lines } = await start({ 'main.cjs': `require('native')`, ...native })
  expect(lines).toEqual([expect.stringContaining("modules: { 'native': false }")])
})

test('a service named after a public API answers its HTTPS requests', async () => {
  const folder = project({
    'fake.cjs': `require('http').createServer((_, response) => response.end('paid')).listen(443)`,
    'job.cjs': `require('https').get('https://api.example.com', (response) => response.pipe(process.stdout))`,
  })
  const job = { run: join(folder, 'job.cjs'), ready: 'exit', dependsOn: ['api.example.com'] } as const
  await simulation(
    { services: { 'api.example.com': { run: join(folder, 'fake.cjs') }, job }, runs: 1 },
    async (sim) => {
      expect(sim.service('job').output()).toEqual(['paid'])
    },
  )
})

test('an addon is named after its owner, not the package that loads it', async () => {
  const { notices } = await start({
    'main.cjs': `require('native')`,
    ...packageOf('native', `require('node-gyp-build')('native-linux-x64')`),
    ...packageOf('node-gyp-build', 'module.exports = (name) => require(name)'),
    'node_modules/native-linux-x64/index.node': '',
  })
  expect(notices).toContain('the native addon of native.')
})
