import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { nodeProgram } from '../../nodejs/node-program.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { outcomes } from './support/outcomes.ts'
import { output, project, runIn } from './support/programs.ts'

const POWER_LOSS: Fault = { id: 1, kind: 'power-loss', node: 'n1', atMs: 1000, restartAfterMs: 10 }
const FILES = {
  '.env': 'A=file\nB=file',
  '.gitignore': 'data/\r\ndist\r\n*.log\r\n',
  'data/old': 'left by a real run',
  'dist/page.html': '',
  'petrel-reports/failure.html': '',
  'sql/.gitignore': '!kept.log',
  'sql/1.sql': 'create',
  'sql/kept.log': '',
  'sql/debug.log': '',
}
const withProgram = (source: string): string => project({ ...FILES, 'n1.ts': `import fs from 'node:fs'\n${source}` })

test.each([
  [true, '.gitignore dist n1.ts package.json sql dist/page.html sql/.gitignore sql/1.sql sql/kept.log'],
  [
    ['data'],
    '.gitignore data dist n1.ts package.json sql data/old dist/page.html sql/.gitignore sql/1.sql sql/kept.log',
  ],
  [false, ''],
])('projectFiles: %j determines which project files the program can list', async (projectFiles, names) => {
  const folder = withProgram(`console.log(...fs.readdirSync('.', { recursive: true }))`)
  expect(output(await runIn(folder, ['n1'], { options: { projectFiles } })).join()).toBe(names)
})

test('project files can be changed, moved and deleted without touching the real ones', async () => {
  const folder = withProgram(`
    const reader = fs.openSync('sql/1.sql')
    fs.appendFileSync('sql/1.sql', ' table')
    fs.renameSync('sql', 'done')
    fs.rmSync('dist', { recursive: true })
    console.log(fs.readFileSync(reader, 'utf8'), ...['sql', 'sql/kept.log', 'dist', 'done/kept.log'].map(fs.existsSync))`)
  for (const seed of [1, 2])
    expect(output(await runIn(folder, ['n1'], { seed }))).toEqual(['create table false false false true'])
  expect(readFileSync(join(folder, 'sql/1.sql'), 'utf8')).toBe('create')
})

test.each([
  [`fs.appendFileSync('seed', '+', { flush: true })`, 'kept', ['old | old+']],
  [`fs.appendFileSync('seed', '+', { flush: true })`, 'empty', ['old | old']],
  [`fs.appendFileSync('seed', '+', { flush: true })`, 'old', ['old | old']],
  [`fs.rmSync('seed', { force: true })`, 'kept', ['old | false', 'old | old']],
] as const)(
  'a file from the files option has the expected content after %s and a power loss (disk: %s)',
  async (change, disk, expected) => {
    const source = `console.log(fs.existsSync('seed') && fs.readFileSync('seed', 'utf8')); ${change}; await sleep(9000)`
    const setup = { faults: [{ ...POWER_LOSS, disk }], options: { files: { seed: 'old' } } }
    expect(await outcomes(source, setup)).toEqual(expected)
  },
)

test.each([
  ['.env', `envFile: '.env'`],
  ['data/old', `projectFiles: ['data/old']`],
])('reading the excluded project file %s fails with a hint about the option that includes it', async (name, option) => {
  const { findings } = await runIn(withProgram(`fs.readFileSync('${name}')`), ['n1'])
  expect(findings[0]!.summary).toContain(option)
})

test('envFile is loaded before preloaded modules', async () => {
  const folder = withProgram(`console.log(process.env.A, process.env.B, fs.existsSync('.env'))`)
  writeFileSync(join(folder, 'more.env'), '\uFEFFB="später" # comment\r\nC=3\r\n')
  writeFileSync(join(folder, 'first.js'), 'console.log(process.env.C)')
  const options = { envFile: ['.env', 'more.env'], env: { A: 'option' }, preload: ['./first.js'] }
  expect(output(await runIn(folder, ['n1'], { options }))).toEqual(['3', 'option später true'])
})

test('a missing envFile and a projectFiles path outside the project are rejected', () => {
  const file = join(withProgram(''), 'n1.ts')
  expect(() => nodeProgram(file, { envFile: '.env.test' })).toThrow(/envFile: there is no file .*\.env\.test/)
  expect(() => nodeProgram(file, { projectFiles: ['..'] })).toThrow('outside the project')
})
