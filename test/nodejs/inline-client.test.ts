import assert from 'node:assert'
import { randomUUID } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { runInline } from './support/inline-client.ts'
import { project } from './support/programs.ts'

const saved = { setTimeout, writeFileSync: fs.writeFileSync, writeFile: fs.promises.writeFile }

test('timers and random UUIDs that an inline client imports are deterministic', async () => {
  const work = async (): Promise<string> => await sleep(5, randomUUID())
  const [first, second] = [await runInline(work), await runInline(work)]
  expect(first.history).toMatchObject([{ outcome: 'ok' }])
  expect(second.history).toEqual(first.history)
})

test('calling a real setTimeout from an inline client fails the run', async () => {
  const { violations } = await runInline(() => void saved.setTimeout(() => {}, 1))
  expect(violations[0]!.summary).toContain('a timer function that was saved before the run')
})

test.each<[string, (path: string) => unknown]>([
  ['writeFileSync', (path) => saved.writeFileSync(path, 'changed')],
  ['a caught writeFile', (path) => saved.writeFile(path, 'changed').catch(() => {})],
  ['writeFile with a callback', (path) => fs.writeFile(path, 'changed', () => {})],
  ['rmSync', (path) => fs.rmSync(path)],
  ['readFileSync', (path) => fs.readFileSync(path, 'utf8')],
])('%s fails the run and leaves the real file alone', async (_name, use) => {
  const path = join(project({ file: 'original' }), 'file')
  const { violations } = await runInline(() => use(path))
  expect(violations[0]!.summary).toContain('access to a real file')
  expect(await fs.promises.readFile(path, 'utf8')).toBe('original')
})

test('a failed assert.ok in an inline client is reported as an assertion rather than as file access', async () => {
  const { violations } = await runInline(() => assert.ok(false))
  expect(violations[0]!.summary).toContain('AssertionError')
})
