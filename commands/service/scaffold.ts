import { join, posix, relative, sep } from 'node:path'
import { inspect } from 'node:util'
import { detect, type Detected, type DetectedProgram } from './detect.ts'
import type { PackageFile } from './package-file.ts'
import { type Trial, tryService } from './trial.ts'

/** What `petrel init` writes, and how to run it. */
export interface Scaffold {
  readonly files: readonly (readonly [path: string, text: string])[]
  readonly packages: readonly string[]
  readonly commands: readonly string[]
  readonly trial?: Trial
}

type Runner = 'vitest' | 'jest' | 'node'

/** A script test for the project's own service, in the test runner that the project has. */
export async function serviceScaffold(root: string, project: PackageFile, given: string | true): Promise<Scaffold> {
  const detected = detect(root, given)
  const trial = await tryService(detected)
  const packages = { ...project.dependencies, ...project.devDependencies }
  // Jest needs flags and settings to run ES modules, which node:test does not.
  // Old versions cannot resolve the exports of a package.
  const hasJest = 'jest' in packages && !(Number(/\d+/.exec(String(packages['jest']))?.[0]) < 29)
  const runner = 'vitest' in packages ? 'vitest' : hasJest && project.type !== 'module' ? 'jest' : 'node'
  const isTyped =
    /\.[cm]?tsx?$/.test(detected.api.run) && (runner === 'vitest' || 'ts-jest' in packages || '@swc/jest' in packages)
  const suffix = /^(?!.*test).*spec/.test(String(project.jest?.testRegex)) ? 'spec' : 'test'
  const { path, command } = {
    vitest: { path: `test/simulation.test.${isTyped ? 'ts' : 'mjs'}`, command: 'npx vitest run' },
    jest: {
      path: posix.join(project.jest?.rootDir ?? 'test', `simulation.${suffix}.${isTyped ? 'ts' : 'js'}`),
      command: 'npx jest',
    },
    node: { path: 'test/simulation.test.mjs', command: 'node --test' },
  }[runner]
  const services = servicesText(detected, trial, root, join(root, path, '..'))
  const imports = importsText(runner, path.endsWith('.js'), detected)
  const text = `${imports}\n\n${services}\n\n${testsText(runner, trial)}`
  return { files: [[path, text]], packages: ['petrel'], commands: [`${command} ${path}`], trial }
}

function importsText(runner: Runner, isCommonJs: boolean, { servers }: Detected): string {
  const from = (names: string, module: string): string =>
    isCommonJs ? `const ${names} = require('${module}')` : `import ${names} from '${module}'`
  return [
    ...(servers.some(({ schemaFiles }) => schemaFiles.length > 0) ? [from('{ readFileSync }', 'node:fs')] : []),
    ...{
      vitest: [from('{ expect, test }', 'vitest')],
      jest: [],
      node: [from('assert', 'node:assert/strict'), from('{ test }', 'node:test')],
    }[runner],
    from(
      `{ ${['checkOperations', ...servers.map(({ factory }) => factory), 'simulation'].join(', ')} }`,
      'petrel/testing',
    ),
  ].join('\n')
}

function literal(value: unknown, breakLength = Infinity): string {
  return inspect(value, { breakLength, maxStringLength: null, maxArrayLength: null })
}

function servicesText({ api, servers }: Detected, { port }: Trial, root: string, testFolder: string): string {
  const pathFrom = (folder: string, file: string): string =>
    literal(
      relative(folder, file)
        .replaceAll(sep, '/')
        .replace(/^(?!\.\.\/)/, './'),
    )
  const fields = (options: object): string[] =>
    Object.entries(options).map(([name, value]) => `${name}: ${literal(value)}`)
  const program = ({ run, env: _env, ...others }: DetectedProgram): string =>
    `{ ${[`run: ${pathFrom(testFolder, run)}`, ...fields(others), 'env'].join(', ')} }`
  const lines = servers.map(({ host, factory, options, schemaFiles, migrate }) => {
    const parts = fields(options)
    const schema = schemaFiles.map((file) => `readFileSync(${pathFrom(root, file)}, 'utf8')`).join(', ')
    if (schema || (!migrate && /postgres|mysql/.test(factory)))
      parts.push(`schema: [${schema || '/* SQL text, such as your CREATE TABLE statements */'}]`)
    if (migrate) parts.push(`migrate: ${program(migrate)}`)
    return `  ${/^[a-z]\w*$/i.test(host) ? host : literal(host)}: ${factory}(${parts.length > 0 ? `{ ${parts.join(', ')} }` : ''}),\n`
  })
  return `const env = ${literal(api.env, 100)}
const services = {
  api: ${program({ ...api, ...(port !== undefined && { ready: port }) })},
${lines.join('')}}`
}

function testsText(runner: Runner, { port }: Trial): string {
  const origin = port === undefined ? "`http://api:${sim.service('api').port()}`" : `'http://api:${port}'`
  return `test('the service recovers from faults', () =>
  simulation({ services, runs: 20 }, async (sim) => {
    // Replace this request and the last assertion with something that must hold for your service.
    const request = async () => (await fetch(${origin}, { redirect: 'manual' })).status
    const before = await request()
    ${runner === 'node' ? 'assert.ok(before < 500, `status ${before}`)' : 'expect(before).toBeLessThan(500)'}

    await sim.withFaults(['network', 'crash', 'deploy'], () => sim.allSettled([request(), request()]))
    await sim.settle()

    const after = await request()
    ${runner === 'node' ? 'assert.equal(after, before)' : 'expect(after).toBe(before)'}
  }))

// List the requests that change your data, and remove ".skip". They need no assertions.
test.skip('operations stay consistent under races and faults', () =>
  checkOperations({
    services,
    setup: (${port === undefined ? 'sim' : ''}) => ({ api: ${origin} }),
    operations: {
      order: ({ api }) => fetch(\`\${api}/orders\`, { method: 'POST' }),
    },
  }))
`
}
