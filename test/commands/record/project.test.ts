import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { committedSource } from '../../../commands/record/project.ts'
import { execFileSync } from '../../support/child-process.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const VALUES = ['in-the-seed-1', 'in-the-seed', 'seed-', 'in-a-journey-2', 'in-a-har-3', 'not-committed-4', 'line\n']

test('only the last commit counts as source, without journeys and HAR files', () => {
  const root = temporaryFolder({
    'seed.mjs': "const password = 'in-the-seed-1'\nconst key = process.env.JWT_SECRET ?? 'for development'",
    'api/journeys/a.json': '"in-a-journey-2"',
    'exports/session.har': '"in-a-har-3"',
  })
  const folder = join(root, 'api')
  const git = (...words: string[]): unknown =>
    execFileSync(
      'git',
      ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false', ...words],
      { cwd: root, stdio: 'pipe' },
    )
  expect(committedSource(folder, 'journeys').having(VALUES).size).toBe(0)
  git('init')
  git('add', '.')
  git('commit', '-m', 'Start')
  writeFileSync(join(root, 'seed.mjs'), "'not-committed-4'")

  expect([...committedSource(folder, 'journeys').having(VALUES)]).toEqual(['in-the-seed-1'])
  expect(committedSource(folder, temporaryFolder()).having(VALUES)).toContain('in-the-seed-1')
  expect(committedSource(folder, 'journeys').keys()).toEqual(['for development'])
})
