import { readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { petrelInProcess, petrelJsonInProcess } from '../support/in-process.ts'
import { editMachine, freshProject, randomProject, sharedProject } from '../support/projects.ts'
import { interrupted, petrel, petrelJson } from '../support/petrel.ts'
import { EXTENDED } from '../../support/extended.ts'

describe('a project with one scenario', () => {
  const folder = sharedProject()
  const bug = ['run', '--bug', 'skips-sync', '--runs', '40', '--no-shrink'] as const

  test('passes with exit 0 and a summary', () => {
    const { status, stdout, stderr } = petrel(folder, ['run', '--runs', '20'])
    expect(stdout).toMatch(/^PASS register {2}20 runs, seeds 0x1 to 0x14/)
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
  })

  test('prints only a schema 1 document with --json', () => {
    const document = petrelJson(folder, ['run', '--runs', '20', '--seed', '0x10'])
    expect(document).toMatchObject({
      schema: 1,
      command: 'run',
      scenario: 'register',
      verdict: 'ok',
      runs: 20,
      firstSeed: '0x10',
      traceHash: expect.stringMatching(/^[0-9a-f]{16}$/),
      failures: [],
      diverged: [],
    })
    expect(document.faults).not.toEqual({})
  })

  test('gives the same result with one worker and with three', async () => {
    const alone = await petrelJsonInProcess(folder, [...bug, '--jobs', '1'])
    const shared = await petrelJsonInProcess(folder, [...bug, '--jobs', '3'])
    const { wallMs: _one, ...rest } = alone
    expect(shared).toMatchObject(rest)
    expect(alone.failures.length).toBeGreaterThan(0)
  })

  test.runIf(EXTENDED)('stops at the first failing seed with --bail, with one worker or two', () => {
    const [one, two] = ['1', '2'].map((jobs) => petrelJson(folder, [...bug, '--bail', '--jobs', jobs]))
    expect(one.failures).toHaveLength(1)
    expect(Number(one.failures[0].seed)).toBe(one.runs)
    expect(two.traceHash).toBe(one.traceHash)
  })

  test.runIf(EXTENDED)('shards divide the seeds among them without a gap', () => {
    const parts = [1, 2, 3].map((part) =>
      petrelJson(folder, ['run', '--runs', '20', '--shard', `${part}/3`, '--jobs', '1']),
    )
    expect(parts.map(({ firstSeed, runs }) => [Number(firstSeed), runs])).toEqual([
      [1, 6],
      [7, 7],
      [14, 7],
    ])
  })

  test.runIf(EXTENDED)('accepts decimal seeds, hexadecimal seeds and the first 13 digits of a git hash', () => {
    const first = (seed: string): string => petrelJson(folder, ['run', '--seed', seed]).firstSeed
    const sha256 = 'deadbeefcafe'.padEnd(64, '1')
    expect(['1234567', '0x1234567', 'deadbeefcafe123456', sha256].map(first)).toEqual([
      '0x12d687',
      '0x1234567',
      '0xdeadbeefcafe1',
      '0xdeadbeefcafe1',
    ])
  })

  test('reports a planted bug with a token and exit code 1, which --expect-fail inverts', async () => {
    const { status, stdout } = await petrelInProcess(folder, ['run', '--bug', 'skips-sync', '--runs', '40'])
    expect(stdout).toContain('FAIL register --bug skips-sync > linearizable')
    expect(stdout).toContain('npx petrel replay')
    expect(stdout).toMatch(/shrunk: [\d,]+ replays/)
    expect(status).toBe(1)
    expect(await petrelInProcess(folder, [...bug, '--expect-fail'])).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('kind of failure found (exit 0)'),
    })
    expect((await petrelInProcess(folder, ['run', '--runs', '20', '--expect-fail'])).status).toBe(1)
  })

  test('still prints a summary when the report goes to a file', async () => {
    const { stdout } = await petrelInProcess(folder, [...bug, '--reporter', 'junit', '--output-file', 'junit.xml'])
    expect(stdout).toContain('FAIL register')
    expect(readFileSync(join(folder, 'junit.xml'), 'utf8')).toContain('<failure')
  })

  test('writes annotations and a job summary on GitHub Actions', () => {
    const summary = join(folder, 'summary.md')
    const { stdout } = petrel(folder, [...bug], { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summary })
    expect(stdout).toContain('::error ')
    expect(readFileSync(summary, 'utf8')).toContain('register: FAILED')
  })

  test('exits with 2 when too few operations succeed', async () => {
    const { status, stdout } = await petrelInProcess(folder, ['run', '--runs', '3', '--duration', '1ms'])
    expect(stdout).toContain('UNKNOWN register')
    expect(status).toBe(2)
  })

  test('runs until the time limit when --runs is omitted', () => {
    const document = petrelJson(folder, ['run', '--time-limit', '1s', '--jobs', '1'])
    expect(document).toMatchObject({ verdict: 'ok', runs: expect.any(Number) })
    expect(document.runs).toBeGreaterThan(0)
  })
})

test.each([
  ['1', 'SIGINT', ['SIGINT']],
  ['2', 'SIGTERM', ['SIGTERM']],
  ['1', 'a Ctrl-C that npm passes on', ['SIGINT', 'SIGINT']],
] as const)('an interruption prints what was found so far and exits 130: %s jobs, %s', async (jobs, _how, signals) => {
  const folder = freshProject()
  // A machine's log output on standard error signals that the sweep has started.
  editMachine(folder, 'const recovered =', "console.log('start')\n      const recovered =")
  const { status, stdout, stderr } = await interrupted(folder, ['run', '--runs', '1000000', '--jobs', jobs], signals)
  expect(stderr).toContain('petrel: interrupted')
  expect(stdout).toMatch(
    /^(UNKNOWN register {2}[\d,]+ runs?,[^]*\(exit 130\)\n|register: interrupted before the first run ended)/,
  )
  expect(status).toBe(130)
})

test('a signal ends a handler that never returns, with exit code 130', async () => {
  const folder = freshProject()
  editMachine(folder, 'const recovered =', "console.log('start')\n      for (;;);\n      const recovered =")
  const { status, stderr } = await interrupted(folder, ['run', '--jobs', '1'], ['SIGTERM'])
  expect(stderr).toContain('petrel: interrupted. There is no report')
  expect(status).toBe(130)
})

test('a handler that calls process.exit(0) gives no pass', () => {
  const folder = freshProject()
  editMachine(folder, 'const recovered =', 'process.exit(0)\n      const recovered =')
  const { status, stderr } = petrel(folder, ['run', '--runs', '1'])
  expect(stderr).toContain('ended without a result')
  expect(status).toBe(70)
})

test('the time limit stops a handler that never returns, with exit code 2', () => {
  const folder = freshProject()
  editMachine(folder, 'const recovered =', 'for (;;);\n      const recovered =')
  const { status, stdout } = petrel(folder, ['run', '--runs', '1', '--time-limit', '1s', '--jobs', '1'])
  expect(stdout).toContain('interrupted before the first run ended')
  expect(status).toBe(2)
})

test('the printed replay command includes --config when it is needed', () => {
  const folder = freshProject()
  renameSync(join(folder, 'petrel.config.ts'), join(folder, 'other.ts'))
  const { stdout } = petrel(folder, ['run', '--config', 'other.ts', '--bug', 'skips-sync', '--bail', '--no-shrink'])
  const [, token, config] = /npx petrel replay \\?\s*(\S+) --config (\S+)/.exec(stdout)!
  expect(petrel(folder, ['replay', token!, '--config', config!]).status).toBe(1)
})

test('--verify reports non-determinism with the handler and exit code 3', { timeout: 120_000 }, () => {
  const folder = randomProject()
  const verify = ['run', '--runs', '4', '--verify'] as const
  const { status, stdout } = petrel(folder, verify)
  expect(stdout).toMatch(/^NOT DETERMINISTIC/)
  expect(stdout).toMatch(/seed 0x1 differs at event #\d+: n\d handling ask from c\d/)
  expect(stdout).not.toContain('PASS')
  expect(status).toBe(3)
  const document = petrelJson(folder, verify)
  expect(document).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining('not deterministic') })
  expect(document.diverged.length).toBeGreaterThan(0)
  expect(petrel(folder, [...verify, '--reporter', 'junit']).stdout).toContain('<error message="not deterministic')
  expect(petrel(folder, [...verify, '--reporter', 'mermaid']).stdout).toContain('Note over petrel: not deterministic')
  expect(petrel(folder, [...verify, '--reporter', 'github']).stdout).toMatch(/^::error title=dice%3A not deterministic/)
})

test.each(['1', '99', '100'])('a sweep of %s runs repeats its first seed, and exits with 3 if that differs', (runs) => {
  const { status, stdout } = petrel(randomProject(), ['run', '--runs', runs])
  expect(stdout).toMatch(/^NOT DETERMINISTIC[^]*seed 0x1 differs at event #\d+[^]*--verify\n[^]*NOT DETERMINISTIC dice/)
  expect(stdout).not.toContain('PASS')
  expect(status).toBe(3)
})

test('shards that do not repeat are merged into exit code 3', () => {
  const folder = randomProject()
  const files = ['1.json', '2.json']
  for (const [index, file] of files.entries())
    petrel(folder, ['run', '--runs', '4', '--shard', `${index + 1}/2`, '--json', '--output-file', file])
  expect(petrel(folder, ['merge', ...files]).status).toBe(3)
})
