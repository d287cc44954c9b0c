import { join } from 'node:path'
import type { Detected } from './detect.ts'
import type { PackageFile } from './package-file.ts'
import { bringUp, type Trial } from './repair.ts'
import { factoriesOf, pathLiteral, servicesText } from './services-text.ts'
import { placeTest, type Runner } from './test-runner.ts'

/** What `petrel init` writes, and how to run it. */
export interface Scaffold {
  readonly files: readonly (readonly [path: string, text: string])[]
  readonly packages: readonly string[]
  readonly commands: readonly string[]
  /** What the project must change before the test can pass. */
  readonly obstacles?: readonly string[]
  readonly notes?: readonly string[]
  readonly trial?: Trial
}

/** A script test for the project's own service, in the test runner that the project has. */
export async function serviceScaffold(root: string, project: PackageFile, given: string | true): Promise<Scaffold> {
  const { detected, trial } = await bringUp(root, given)
  const { runner, path, command, notes } = placeTest(root, project, /\.[cm]?tsx?$/.test(detected.api.run))
  for (const note of notes) trial.notes.add(note)
  const readFile = (file: string): string => `readFileSync(${pathLiteral(root, file)}, 'utf8')`
  const services = servicesText(detected, trial, join(root, path, '..'), readFile)
  const imports = importsText(runner, /\.c?js$/.test(path), detected)
  const text = `${imports}\n\n${services}\n\n${testsText(runner, trial)}`
  return { files: [[path, text]], packages: ['petrel'], commands: [command], trial }
}

function importsText(runner: Runner, isCommonJs: boolean, detected: Detected): string {
  const { servers } = detected
  const from = (names: string, module: string): string =>
    isCommonJs ? `const ${names} = require('${module}')` : `import ${names} from '${module}'`
  return [
    ...(servers.some(({ schemaFiles }) => schemaFiles.length > 0) ? [from('{ readFileSync }', 'node:fs')] : []),
    ...{
      vitest: [from('{ expect, test }', 'vitest')],
      jest: [],
      node: [from('assert', 'node:assert/strict'), from('{ test }', 'node:test')],
    }[runner],
    from(`{ ${['checkOperations', ...factoriesOf(detected), 'simulation'].join(', ')} }`, 'petrel/testing'),
  ].join('\n')
}

function testsText(runner: Runner, { port, status }: Trial): string {
  const hasHomePage = status !== undefined && status < 400
  const faultOptions = hasHomePage ? '' : ', { expectsErrors: true }'
  const origin = port === undefined ? "`http://api:${sim.service('api').port()}`" : `'http://api:${port}'`
  return `test('the service recovers from faults', () =>
  simulation({ services }, async (sim) => {
    // Replace this request and the last assertion with something that must hold for your service.
    const request = async () => (await fetch(${origin}, { redirect: 'manual' })).status
    const before = await request()
    ${runner === 'node' ? 'assert.ok(before < 500, `status ${before}`)' : 'expect(before).toBeLessThan(500)'}

    await sim.withFaults(() => sim.allSettled([request(), request()])${faultOptions})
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
