import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { pathsIn } from './support/archive.ts'
import { askRegister, REGISTER_VALUE } from './support/make-register.ts'
import { present, releasesWith, unpackedProject } from './support/releases.ts'

test.each(releasesWith('register'))("a cluster of a user's machines from %s keeps its data", async (release) => {
  const folder = unpackedProject(release, 'register')
  const data = join(folder, 'petrel-data')
  const counter = pathsIn(data).find((path) => path.endsWith('operations.json'))!
  const countOperations = () => JSON.parse(readFileSync(join(data, counter), 'utf8')).count
  const before = countOperations()

  const cluster = present.start(folder, ['up', 'register'])
  onTestFinished(() => cluster.interrupt())
  await cluster.says(/petrel client/)
  const { stdout, attempts } = askRegister(present, folder, { action: 'read' })
  expect(stdout).toContain(REGISTER_VALUE)
  expect(countOperations()).toBe(before + attempts)
})
