import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { GRADE } from './support/make-lab.ts'
import { distinctReleasesWith, present, releasesWith, unpacked } from './support/releases.ts'
import { missingIn, shapeOf } from './support/shape.ts'

describe.each(releasesWith('lab'))('a lab submission from %s', (release) => {
  test('replays its saved failure with the command that was printed', async () => {
    const folder = unpacked(release, 'lab')
    const command = readFileSync(join(folder, 'replay.txt'), 'utf8').split(' ')
    const { stdout } = await present.call(folder, [...command, '--json'])
    expect(JSON.parse(stdout)).toMatchObject({ outcome: 'reproduced' })
  })
})

describe.each(distinctReleasesWith('lab', /\.ts$|grades\.json$/))('a graded submission from %s', (release) => {
  test('gets the same points, in a document with the same fields', async () => {
    const folder = unpacked(release, 'lab')
    const before = JSON.parse(readFileSync(join(folder, 'grades.json'), 'utf8'))
    const now = JSON.parse((await present.call(folder, GRADE.split(' '))).stdout)
    expect(now.submissions).toMatchObject([{ name: 'student', points: before.submissions[0].points }])
    expect(missingIn(shapeOf(now), shapeOf(before))).toEqual([])
  })
})
