import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll } from 'vitest'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { petrel } from './petrel.ts'
import { spawnSync } from '../../support/child-process.ts'

/** A project as `petrel init` makes it: the scenario `register`, which passes, and its planted bug `skips-sync`. */
export function freshProject(files: Readonly<Record<string, string>> = {}): string {
  const folder = temporaryFolder(files)
  petrel(folder, ['init'])
  return folder
}

/** Like `freshProject`, but shared by all tests of a block. */
export function sharedProject(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'petrel-test-')))
  afterAll(() => rmSync(folder, { recursive: true, force: true }))
  petrel(folder, ['init'])
  return folder
}

/** Changes the code of the project's machine. */
export function editMachine(folder: string, from: string, to: string): void {
  const path = join(folder, 'simulation/register.ts')
  const before = readFileSync(path, 'utf8')
  if (!before.includes(from)) throw new Error(`the machine has no "${from}"`)
  writeFileSync(path, before.replace(from, to))
}

/** A project whose machine uses `Math.random`, so that no two runs are the same. */
export function randomProject(): string {
  return temporaryFolder({
    'petrel.config.mjs': `
      import { defineConfig, defineScenario, protocol, workloadClient } from 'petrel'
      const server = {
        start: () => ({ asked: 0 }),
        onMessage: (state, ctx, from, { id }) => {
          state.asked++
          if (Math.random() < 0.5) ctx.send(from, { type: 'answer', id })
        },
      }
      export default defineConfig({ scenarios: [defineScenario({
        name: 'dice', about: 'not deterministic', protocol: protocol({ ask: { transport: 'datagram', open: true }, answer: { transport: 'datagram' } }),
        server: () => server,
        client: ({ servers, operations }) => workloadClient({
          operations, servers, timeoutMs: 20, request: ({ id }) => ({ type: 'ask', id }),
          reply: (message) => (message.type === 'answer' ? { operation: message.id, outcome: 'ok' } : undefined),
        }),
        operation: () => ({ action: 'ask' }), properties: [], evidence: 0,
      })] })`,
  })
}

/** Puts the built package, vitest and the compiler where `npm install` would. */
export function installInto(folder: string): void {
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(ROOT, join(folder, 'node_modules/petrel'))
  for (const name of ['vitest', 'typescript', '@types'])
    symlinkSync(join(ROOT, 'node_modules', name), join(folder, 'node_modules', name))
}

/** Runs a script of the installed packages in a folder. */
export function npx(
  folder: string,
  path: string,
  ...args: readonly string[]
): { readonly status: number | null; readonly output: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(ROOT, 'node_modules', path), ...args], {
    cwd: folder,
    encoding: 'utf8',
  })
  return { status, output: stdout + stderr }
}

/** Runs a command of vitest or Petrel as it was printed, with any variables before it. */
export function runPrinted(folder: string, command: string): ReturnType<typeof npx> {
  const local = command
    .replace('npx vitest', `"${process.execPath}" node_modules/vitest/vitest.mjs`)
    .replace('npx petrel', `"${process.execPath}" node_modules/petrel/bin/petrel.js`)
  const { VITEST: _inside, ...inherited } = process.env
  const options = { cwd: folder, encoding: 'utf8', shell: true, env: { ...inherited, NO_COLOR: '1' } } as const
  const { status, stdout, stderr } = spawnSync(local, [], options)
  return { status, output: stdout + stderr }
}
