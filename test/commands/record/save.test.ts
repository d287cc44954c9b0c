import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { saveJourneys } from '../../../commands/record/journey-folder.ts'
import type { Journey } from '../../../services/journeys/format/journey.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const journey = (title: string): Journey => ({
  version: 1,
  recording: 'tests',
  requests: [{ method: 'POST', path: '/notes', json: { title }, status: 200 }],
})

test.each([
  ['a complete recording replaces the earlier journeys', true, 1],
  ['an incomplete one keeps them', false, 3],
])('%s', (_, isComplete, files) => {
  const folder = temporaryFolder()
  saveJourneys(folder, 'tests', [journey('a'), journey('b')], true)
  saveJourneys(folder, 'tests', [journey('c')], isComplete)
  expect(readdirSync(folder)).toHaveLength(files)
})
