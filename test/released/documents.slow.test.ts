import { expect, test } from 'vitest'
import { type Documents, documentsOf } from './support/documents.ts'
import type { Ended } from './support/petrel.ts'
import { copyOf, keptJson, present, releasesWithFile } from './support/releases.ts'
import { missingIn } from './support/shape.ts'

const known = new Map<string, Ended>()

test.each(releasesWithFile('documents.json'))(
  'commands keep the JSON fields and exit codes of %s',
  { timeout: 600_000 },
  async (release) => {
    const then = keptJson<Documents>(release, 'documents.json')
    const { exits, fields } = await documentsOf(present, copyOf(release), known)
    // The outcome of replaying a recording or measuring mutants depends on the code version.
    const isOfCode = ([words]: readonly [string, unknown]): boolean => /^(?:replay recording|mutants)/.test(words)
    const fixed = Object.entries(then.exits).filter((entry) => !isOfCode(entry))
    expect.soft(exits).toMatchObject(Object.fromEntries(fixed))
    const missing = Object.entries(then.fields).flatMap(([command, shape]) =>
      missingIn(fields[command] ?? {}, shape).map((finding) => `${command}: ${finding}`),
    )
    expect(missing).toEqual([])
  },
)

test('the comparison detects a removed field or changed type, and skips the items of an empty array', () => {
  const older = { name: 'string', 'failures[]': 'object', 'failures[].token': 'string', failures: 'list', at: 'number' }
  expect(missingIn({ ...older, at: 'null number' }, older)).toEqual([])
  expect(missingIn({ name: 'string', failures: 'list', at: 'string' }, older)).toEqual(['at is string, not number'])
  expect(missingIn({ failures: 'list', 'failures[]': 'object', at: 'number' }, older)).toEqual([
    'name is gone',
    'failures[].token is gone',
  ])
})
