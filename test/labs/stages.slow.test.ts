import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { sharedFolder } from '../support/temp-folder.ts'
import { editedSolution, MISTAKES } from './mistakes.ts'
import { gradeStage, LABS, writeSource } from './support.ts'
import { sample } from '../support/extended.ts'

const folder = sharedFolder()

describe.each([
  ['kv', ['kv', 'kv-sessions']],
  ['raft', ['raft', 'raft-minimal']],
] as const)('the %s lab', (lab, solutions) => {
  const { stages, entry } = LABS[lab]
  const skeleton = join(ROOT, 'labs', lab, 'skeleton')

  test.each(stages)('$name: the skeleton fails, and different correct designs pass', ({ name }) => {
    expect(gradeStage(lab, name, join(skeleton, entry)).message).toMatch(/still waiting|no leader/)
    for (const solution of solutions)
      expect(gradeStage(lab, name, join(ROOT, 'test/labs/solutions', solution, entry), 15)).toEqual({
        status: 'passed',
      })
  })

  test('the handout lists the stages and their 100 points', () => {
    const handout = readFileSync(join(skeleton, 'README.md'), 'utf8')
    for (const { name, points } of stages) expect(handout).toContain(`| \`${name}\` | ${points} |`)
    expect(stages.reduce((sum, { points }) => sum + points, 0)).toBe(100)
  })
})

test.each(sample(MISTAKES, 6))('$lab: $stage fails a solution that $name', ({ lab, stage, name: mistake, edits }) => {
  const entry = writeSource(folder, `${lab}.ts`, editedSolution(lab, edits))
  expect(gradeStage(lab, stage, entry)).toMatchObject({ status: 'failed', seed: expect.any(Number) })
  // Even a reliable network reorders messages slightly, which exposes this one a stage early.
  if (mistake === 'truncates on every append') return
  const { stages } = LABS[lab]
  const previous = stages[stages.findIndex(({ name }) => name === stage) - 1]
  if (previous !== undefined) expect(gradeStage(lab, previous.name, entry, 4)).toEqual({ status: 'passed' })
})
