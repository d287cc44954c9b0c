import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findCheck } from '../../../commands/record/check/check-plan.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const CHECK = 'await checkJourneys({ services })'

test.each([
  ['a test of the project', { 'test/api/races.test.ts': CHECK }, 'test/api/races.test.ts'],
  ['the file that was written, whatever it holds', { 'journeys/check.mjs': '' }, 'journeys/check.mjs'],
  ['no file that only imports the function', { 'a.mjs': "import { checkJourneys } from 'petrel/testing'" }, undefined],
  ['no check of the demo', { 'petrel-demo/package.json': '{}', 'petrel-demo/petrel.config.mjs': CHECK }, undefined],
  ['no check of another package', { 'apps/shop/package.json': '{}', 'apps/shop/test/a.test.ts': CHECK }, undefined],
])('record finds %s as the existing check', (_name, files, expected) => {
  const root = temporaryFolder({ 'package.json': '{}', ...files })
  expect(findCheck(root, join(root, 'journeys'))).toBe(expected && join(root, expected))
})
