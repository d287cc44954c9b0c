import { beforeAll, describe, expect, test } from 'vitest'
import { editMachine, freshProject, sharedProject } from '../support/projects.ts'
import { petrel, petrelJson } from '../support/petrel.ts'

describe('petrel explore', () => {
  const folder = sharedProject()
  let token = ''
  beforeAll(() => {
    token = petrelJson(folder, ['run', '--bug', 'skips-sync', '--runs', '40']).failures[0].token
  })

  test('counts reseeded continuations and gives a replayable token per outcome', () => {
    const { failing, futures, share, confidence, groups } = petrelJson(folder, ['explore', token, '--at', '2'])
    expect(futures).toBe(20)
    expect(share).toBe(failing / 20)
    expect(confidence[0]).toBeLessThanOrEqual(share)
    for (const { verdict, token: future, traceHash } of groups) {
      const replayed = petrelJson(folder, ['replay', future])
      expect(replayed).toMatchObject({ outcome: 'reproduced', verdict, traceHash })
    }
    const { stdout, status } = petrel(folder, ['explore', token, '--at', '2', '--reroll', '5'])
    expect(stdout).toMatch(/re-runs {2}\d of 5 fail the same way \(95 % confidence interval: \d+ % to \d+ %/)
    expect(status).toBe(0)
  })

  test('gives a token for an intervention that can be replayed and explored further', () => {
    const crashed = petrelJson(folder, ['explore', token, '--at', '3', '--crash', 'n1'])
    expect(crashed.intervention).toMatchObject({ kind: 'kill', node: 'n1', restartAfterMs: 200 })
    const replay = petrel(folder, ['replay', crashed.future.token, '--full'])
    expect(replay.stdout).toContain('n1 crashes (killed)')
    const again = petrel(folder, ['explore', crashed.future.token, '--at', '9', '--drop'])
    expect(again).toMatchObject({ status: 0, stdout: expect.stringContaining('the next message that arrives is lost') })
  })

  test('rejects an unknown event or node, and several interventions at once', () => {
    const errorOutput = (...args: string[]): string => {
      const { status, stderr } = petrel(folder, ['explore', token, ...args])
      expect(status).toBe(64)
      return stderr
    }
    expect(errorOutput('--at', '99999')).toMatch(/the run has only \d+ events/)
    expect(errorOutput('--at', '3', '--crash', 'n7')).toContain('There is no node "n7". Did you mean n1?')
    expect(errorOutput('--at', '3', '--drop', '--duplicate')).toContain('Use only one')
    expect(errorOutput()).toContain('--at')
  })

  test('warns that event numbers may differ after a code change', () => {
    const other = freshProject()
    editMachine(
      other,
      "if (message.type !== 'ask') return",
      "if (message.type !== 'ask' || message.input.action === 'write') return",
    )
    const { status, stderr } = petrel(other, ['explore', token, '--at', '2', '--reroll', '2'])
    expect(stderr).toContain('Event numbers may differ')
    expect(status).toBe(0)
  })
})

test('a failure report shows the failure probability over time and the next commands', () => {
  const folder = freshProject()
  const args = ['run', '--bug', 'skips-sync', '--runs', '40']
  const [failure] = petrelJson(folder, args).failures
  expect(failure.bakedIn.futures).toBe(20)
  const { stdout } = petrel(folder, args)
  expect(stdout).toMatch(/ {2}RERUNS {3}failure rate with new randomness from: 0\.00s \d+%/)
  expect(stdout).toMatch(
    /next {5}petrel explore TOKEN --at \d+ \| petrel replay TOKEN --full \| petrel corpus add TOKEN\n/,
  )
})
