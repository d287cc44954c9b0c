import { beforeAll, describe, expect, test } from 'vitest'
import { sharedProject } from '../support/projects.ts'
import { petrel, petrelJson } from '../support/petrel.ts'

describe('petrel diff', () => {
  const folder = sharedProject()
  let token = ''
  let fork = ''
  beforeAll(() => {
    token = petrelJson(folder, ['run', '--bug', 'skips-sync', '--runs', '40']).failures[0].token
    fork = petrelJson(folder, ['explore', token, '--at', '2', '--crash', 'n1']).future.token
  })

  test('exits with 0 for identical runs', () => {
    expect(petrel(folder, ['diff', token, token])).toMatchObject({
      status: 0,
      stdout: 'the same run, event for event (exit 0)\n',
    })
  })

  test('exits with 1 and shows the fork event and the differences within 100 columns', () => {
    const { status, stdout } = petrel(folder, ['diff', token, fork])
    expect(stdout).toMatch(
      /^ {2}FIRST {4}difference at event #2, in what happened\n {2}- #2 .*\n {2}\+ #2 .*kill of n1/,
    )
    expect(stdout).toMatch(/forks: none \| at #2 kill of n1, back after 200 ms/)
    for (const name of ['PLAN', 'FAULTS', 'OPS', 'NOTES', 'STATES', 'VERDICT']) expect(stdout).toContain(`  ${name}`)
    expect(stdout.split('\n').filter((line) => line.length > 100)).toEqual([])
    expect(status).toBe(1)
  })

  test('supports JSON output', () => {
    const document = petrelJson(folder, ['diff', token, fork])
    expect(document).toMatchObject({
      schema: 1,
      command: 'diff',
      same: false,
      first: { event: 2, contentsOnly: false },
    })
    expect(document.runs.a.token).toBe(token)
    expect(petrelJson(folder, ['diff', token, token])).toMatchObject({ same: true, operations: { differing: [] } })
  })

  test('compares a token with the unshrunk run of a seed', () => {
    const { status, stdout } = petrel(folder, ['diff', token, '--seed', '1'])
    expect(stdout).toMatch(/OPS {6}\d+ alike/)
    expect(status).toBe(1)
  })

  test('requires two runs of the same scenario', () => {
    expect(petrel(folder, ['diff', token])).toMatchObject({
      status: 64,
      stderr: expect.stringContaining('Specify two runs'),
    })
    const other = petrelJson(folder, ['run', 'raft-kv', '--seed', '1', '--duration', '1s']).token
    expect(petrel(folder, ['diff', token, other]).stderr).toContain('Cannot compare runs of different scenarios')
  })
})
