import { beforeAll, describe, expect, test } from 'vitest'
import { petrelInProcess, petrelJsonInProcess } from './support/in-process.ts'
import { editMachine, freshProject, randomProject, sharedProject } from './support/projects.ts'
import { COMMAND, petrel, petrelJson } from './support/petrel.ts'
import { writeFiles } from '../support/temp-folder.ts'
import { spawnSync } from '../support/child-process.ts'
import { EXTENDED } from '../support/extended.ts'

const NO_SYNC = 'if (!options.skipsSync) syncJournal(state.journal, ctx.disk)'

test('a scenario name instead of a token shows the trace of a seed, even if it passes', () => {
  const { status, stdout } = petrel(sharedProject(), ['replay', 'register', '--seed', '5', '--nemesis', 'none'])
  expect(stdout).toMatch(/^ *#1 /)
  expect(stdout).not.toMatch(/ (?:kill|partition)\b/)
  expect(stdout).toContain('PASS: this seed has no violation (exit 0)')
  expect(stdout).not.toMatch(/REPRODUCED|as recorded/)
  expect(status).toBe(0)
})

test.each(['orders', 'orders.v2'])('--seed selects the scenario %s, although a folder has that name', (name) => {
  const folder = freshProject()
  editMachine(folder, "name: 'register'", `name: '${name}'`)
  writeFiles(folder, { [`${name}/index.js`]: '' })
  const { status, stdout } = petrel(folder, ['replay', name, '--seed', '5', '--nemesis', 'none'])
  expect(stdout).toContain('PASS: this seed has no violation (exit 0)')
  expect(status).toBe(0)
})

test.runIf(EXTENDED)('--nemesis none also disables background packet loss', () => {
  const { stdout } = petrel(sharedProject(), ['run', 'register', '--runs', '20', '--nemesis', 'none'])
  expect(stdout).toMatch(/^ +faults +0 took effect/m)
  expect(stdout).not.toMatch(/\bloss\b/)
})

test.runIf(EXTENDED)(
  'the printed replay command works in a shell for a scenario name with a quote and a space',
  { timeout: 120_000 },
  () => {
    const folder = freshProject()
    editMachine(folder, "name: 'register'", `name: "bob's own.store"`)
    const { stdout } = petrel(folder, ['run', '--bug', 'skips-sync', '--bail', '--no-shrink'])
    const [, line = ''] = /npx petrel (replay (?:\\\n)?.*)/.exec(stdout) ?? []
    const replayed = spawnSync('sh', ['-c', `"$0" "$1" ${line}`, process.execPath, COMMAND], {
      cwd: folder,
      encoding: 'utf8',
    })
    expect(replayed.stdout).toContain('VIOLATED linearizable')
    expect(replayed.status).toBe(1)
    writeFiles(folder, { 'report.txt': stdout })
    expect(petrelJson(folder, ['replay', 'report.txt']).outcome).toBe('reproduced')
  },
)

describe('the token of a failure', () => {
  const folder = sharedProject()
  let token = ''
  beforeAll(() => {
    token = petrelJson(folder, ['run', '--bug', 'skips-sync', '--runs', '40']).failures[0].token
  })

  test('reproduces the trace hash and violation in another process, with exit code 1', () => {
    const { status, stdout } = petrel(folder, ['replay', token])
    expect(stdout).toContain('VIOLATED linearizable')
    expect(stdout).toMatch(/the same run: trace hash [0-9a-f]{16}, as recorded/)
    expect(status).toBe(1)
    const document = petrelJson(folder, ['replay', token])
    expect(document).toMatchObject({ outcome: 'reproduced', otherCode: false, traceHash: document.recordedTraceHash })
  })

  test('can be read from a file', async () => {
    writeFiles(folder, { 'failure.token': `${token}\n` })
    expect((await petrelJsonInProcess(folder, ['replay', 'failure.token'])).outcome).toBe('reproduced')
    writeFiles(folder, {
      'report.txt': (await petrelInProcess(folder, ['replay', token])).stdout,
      'two.txt': `${token}\n${token}x\n`,
      'none.txt': 'none\n',
    })
    expect((await petrelJsonInProcess(folder, ['replay', 'report.txt'])).outcome).toBe('reproduced')
    expect(await petrelInProcess(folder, ['replay', 'two.txt'])).toMatchObject({
      status: 64,
      stderr: expect.stringContaining('two.txt contains 2 tokens'),
    })
    expect(await petrelInProcess(folder, ['replay', 'none.txt'])).toMatchObject({
      status: 64,
      stderr: expect.stringContaining('none.txt contains neither'),
    })
  })

  test('can be stopped at an event to show the state of each node', async () => {
    const { stdout, status } = await petrelInProcess(folder, ['replay', token, '--at', '1'])
    expect(stdout).toMatch(/^#1 .*n1 starts/)
    expect(stdout).toContain('n1 (server, incarnation 1) {')
    expect(status).toBe(0)
    const { nodes } = await petrelJsonInProcess(folder, ['replay', token, '--at', '1'])
    expect(nodes[0]).toMatchObject({ id: 'n1', up: true, state: { done: [] } })
    expect((await petrelInProcess(folder, ['replay', token, '--at', '99999'])).stderr).toMatch(/has only \d+ events/)
  })

  test('can be shrunk again or replayed with its full trace', async () => {
    expect(await petrelJsonInProcess(folder, ['shrink', token])).toMatchObject({
      command: 'shrink',
      verdict: 'violated',
    })
    expect((await petrelInProcess(folder, ['replay', token, '--full'])).stdout).toMatch(/#1 +0\.000 +n1 +n1 starts/)
  })

  test('can be rendered as a Mermaid diagram', async () => {
    expect((await petrelInProcess(folder, ['replay', token, '--reporter', 'mermaid'])).stdout).toMatch(
      /^sequenceDiagram\n/,
    )
  })

  test('exits with 1 if the violation survives a code change and with 0 if it is gone', () => {
    const other = freshProject()
    editMachine(other, 'interface State', '/** Another comment. */\ninterface State')
    const still = petrel(other, ['replay', token])
    expect(still.stderr).toMatch(/token was recorded \([0-9a-f]{7}, now [0-9a-f]{7}/)
    expect(still).toMatchObject({ status: 1, stdout: expect.stringContaining('REPRODUCED') })
    editMachine(other, NO_SYNC, 'syncJournal(state.journal, ctx.disk)')
    expect(petrel(other, ['replay', token])).toMatchObject({ status: 0, stdout: expect.stringContaining('GONE') })
  })

  test('exits with 3 and an event range when changed code diverges', () => {
    const other = freshProject()
    editMachine(
      other,
      "if (message.type !== 'ask') return",
      "if (message.type !== 'ask' || message.id >= 0) throw new Error('changed')",
    )
    const { status, stdout } = petrel(other, ['replay', token])
    expect(stdout).toMatch(/DIVERGED.*\n.*a different run.*\n {2}the first difference is within events #\d+ to #\d+/)
    expect(status).toBe(3)
  })
})

test('a saved run locates a divergence at its exact event and handler', () => {
  const folder = freshProject()
  const { token } = petrelJson(folder, ['run', '--seed', '7'])
  expect(petrel(folder, ['replay', token, '--save', 'run.json']).status).toBe(0)
  expect(petrelJson(folder, ['replay', 'run.json'])).toMatchObject({ outcome: 'reproduced' })
  editMachine(
    folder,
    "if (message.type !== 'ask') return",
    "if (message.type !== 'ask') return\n      ctx.note('asked')",
  )
  const { stdout, status } = petrel(folder, ['replay', 'run.json'])
  expect(stdout).toMatch(/but not the same contents\n  the first difference is at event #\d+: n1 handling ask from c\d/)
  // Notes are not part of the trace hash, so this still counts as the same run.
  expect(status).toBe(0)
})

test.runIf(EXTENDED)('the token of a passing run replays with exit code 0', () => {
  const folder = freshProject()
  const { token } = petrelJson(folder, ['run', '--seed', '7'])
  expect(petrel(folder, ['replay', token])).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('passes again'),
  })
})

test('divergence with unchanged code is reported as non-determinism with exit code 3', () => {
  const folder = randomProject()
  const { token } = petrelJson(folder, ['run', '--seed', '1'])
  expect(petrel(folder, ['replay', token])).toMatchObject({
    status: 3,
    stdout: expect.stringContaining('NOT DETERMINISTIC'),
  })
})

test('replay shows the console output of machines', () => {
  const folder = freshProject()
  editMachine(folder, 'const { id, input } = message', "const { id, input } = message\n      console.log('asked', id)")
  const { token } = petrelJson(folder, ['run', '--seed', '7'])
  expect(petrel(folder, ['replay', token]).stdout).toMatch(/^asked \d+\n/)
})
