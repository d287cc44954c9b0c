import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { compile, ROOT } from '../support/compiler.ts'
import { sharedFolder } from '../support/temp-folder.ts'
import { commandsOf, patched } from './blocks.ts'
import { notPrinted } from './prints.ts'
import type { Block } from './blocks.ts'
import { spawnSync } from '../support/child-process.ts'
import { needsMoreSeeds } from '../support/short-sweep.ts'

const COMPILER_OPTIONS = {
  target: 'ES2022',
  lib: ['ES2022'],
  module: 'NodeNext',
  strict: true,
  skipLibCheck: true,
  noEmit: true,
  types: ['node'],
  allowImportingTsExtensions: true,
}

/** A user's project with Petrel installed, for the blocks of one page. */
export interface Workspace {
  readonly folder: string
  readonly remove: () => void
}

const installation = sharedFolder()

/** The built package as a real directory among links to its dependencies, as npm lays it out. Copied once for all pages. */
function installedModules(): string {
  const modules = join(installation, 'node_modules')
  if (existsSync(modules)) return modules
  mkdirSync(join(modules, 'petrel'), { recursive: true })
  for (const part of ['package.json', 'bin', 'dist', 'examples/shop', 'labs', 'stores/databases/native'])
    cpSync(join(ROOT, part), join(modules, 'petrel', part), { recursive: true })
  for (const name of readdirSync(join(ROOT, 'node_modules'))) {
    if (!name.startsWith('.') && name !== 'petrel') symlinkSync(join(ROOT, 'node_modules', name), join(modules, name))
  }
  return modules
}

export function createWorkspace(
  blocks: readonly Block[],
  folder: string = realpathSync(mkdtempSync(join(tmpdir(), 'petrel-docs-'))),
): Workspace {
  symlinkSync(installedModules(), join(folder, 'node_modules'))
  // With vitest's default of 5 s, the result would depend on the speed of the machine.
  writeFileSync(join(folder, 'vitest.config.mjs'), 'export default { test: { testTimeout: 240_000 } }')
  writeFileSync(join(folder, 'package.json'), '{ "name": "reader", "type": "module" }')
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions: COMPILER_OPTIONS }))
  const assets = blocks.filter(({ language, fileName }) => ['html', 'jsx'].includes(language) && fileName !== undefined)
  for (const block of [...typescript(blocks), ...assets]) {
    mkdirSync(dirname(join(folder, fileOf(block))), { recursive: true })
    writeFileSync(join(folder, fileOf(block)), block.code)
  }
  return { folder, remove: () => rmSync(folder, { recursive: true, force: true }) }
}

function typescript(blocks: readonly Block[]): readonly Block[] {
  return blocks.filter(({ language }) => language === 'ts')
}

function fileOf(block: Block): string {
  return block.fileName ?? `line-${block.line}${/from 'vitest'/.test(block.code) ? '.test' : ''}.ts`
}

/** The compiler errors in the page's blocks, with line numbers of the page. */
export function compileFindings({ folder }: Workspace, blocks: readonly Block[]): readonly string[] {
  if (typescript(blocks).length === 0 && !existsSync(join(folder, 'simulation', 'page.test.ts'))) return []
  return compile('-p', join(folder, 'tsconfig.json')).map(({ file, line, message }) => {
    const block = typescript(blocks).find((candidate) => basename(fileOf(candidate)) === basename(file))
    return block === undefined ? `${file}:${line} ${message}` : `line ${block.line + line - 1}: ${message}`
  })
}

interface Outcome {
  readonly output: string
  readonly findings: readonly string[]
}

/** Runs the page's blocks in order and reports unexpected exit codes or output. */
export function runFindings(workspace: Workspace, blocks: readonly Block[]): readonly string[] {
  let printed = ''
  return blocks.flatMap((block) => {
    if (block.options.includes('prints')) return shownFindings(block, printed)
    if (block.language === 'diff' && block.fileName !== undefined)
      return changeFile(workspace, block) ?? compileFindings(workspace, blocks)
    const outcomes = [...runTypescript(workspace, block), ...runCommands(workspace, block)]
    printed = outcomes.map(({ output }) => output).join('\n')
    return outcomes.flatMap(({ findings }) => findings)
  })
}

function shownFindings({ code, line }: Block, printed: string): readonly string[] {
  const missing = notPrinted(code, printed)
  return missing === undefined ? [] : [`line ${line}: the block before it does not print “${missing}”\n${printed}`]
}

/** Applies a diff block. Returns an error unless its old lines occur exactly once. */
function changeFile({ folder }: Workspace, { code, fileName = '', line }: Block): readonly string[] | undefined {
  const path = join(folder, fileName)
  const changed = patched(readFileSync(path, 'utf8'), code)
  if (changed === undefined) return [`line ${line}: ${fileName} does not have these lines once`]
  writeFileSync(path, changed)
  return undefined
}

function runTypescript({ folder }: Workspace, block: Block): readonly Outcome[] {
  if (block.language !== 'ts' || block.options.includes('no-run')) return []
  const file = fileOf(block)
  const modules = join(folder, 'node_modules')
  const argv = file.endsWith('.test.ts')
    ? [join(modules, 'vitest', 'vitest.mjs'), 'run', '--root', folder, file]
    : [join(modules, 'jiti', 'lib', 'jiti-cli.mjs'), join(folder, file)]
  const { status, output } = node(folder, argv)
  const shouldFail = block.options.includes('fails')
  const findings =
    (status !== 0) === shouldFail ? [] : [`line ${block.line}: the block exits with ${status}\n${output}`]
  return [{ output, findings }]
}

function runCommands({ folder }: Workspace, block: Block): readonly Outcome[] {
  return commandsOf(block).map(({ program, argv, exits, line }) => {
    const script = program === 'petrel' ? ['petrel', 'dist', 'cli.js'] : ['vitest', 'vitest.mjs']
    const { status, output } = node(folder, [join(folder, 'node_modules', ...script), ...argv])
    const wrong = `line ${line}: ${program} ${argv.join(' ')} exits with ${status}, not ${exits}\n${output}`
    const isTooShort = exits === 0 && argv.some((item) => item.startsWith('--runs=')) && needsMoreSeeds(status, output)
    return { output, findings: status === exits || isTooShort ? [] : [wrong] }
  })
}

function node(cwd: string, argv: readonly string[]): { readonly status: number | null; readonly output: string } {
  const options = {
    cwd,
    encoding: 'utf8',
    timeout: 240_000,
    input: '',
    env: { ...process.env, NO_COLOR: '1' },
  } as const
  const { status, stdout, stderr } = spawnSync(process.execPath, argv, options)
  return { status, output: stdout + stderr }
}
