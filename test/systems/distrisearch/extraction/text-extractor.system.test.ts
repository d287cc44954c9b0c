import { join } from 'node:path'
import { expect, test } from 'vitest'
import { TextExtractor } from '../../../../systems/distrisearch/extraction/text-extractor.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'

test('extracts queued files in a worker thread', async () => {
  const folder = temporaryFolder({ 'a.txt': 'one', 'b.md': '*two*' })
  const extractor = new TextExtractor()
  const paths = ['a.txt', 'gone.txt', 'b.md'].map((name) => join(folder, name))
  expect(await Promise.all(paths.map((path) => extractor.extract(path)))).toEqual([
    { text: 'one' },
    { text: '', problem: 'unreadable', detail: 'ENOENT' },
    { text: 'two' },
  ])
  await extractor.close()
})

test('a file that exceeds the memory limit does not affect the next one', async () => {
  const folder = temporaryFolder({ 'huge.html': '<p>a'.repeat(1_000_000), 'a.txt': 'one' })
  const extractor = new TextExtractor({ memoryLimitMiB: 32 })
  const [huge, small] = [extractor.extract(join(folder, 'huge.html')), extractor.extract(join(folder, 'a.txt'))]
  expect(await huge).toEqual({ text: '', problem: 'memory' })
  expect(await small).toEqual({ text: 'one' })
  await extractor.close()
})

test('reports a timeout for a file that takes too long', async () => {
  const path = join(temporaryFolder({ 'a.txt': 'one' }), 'a.txt')
  const extractor = new TextExtractor({ timeLimitMs: 1 })
  expect(await extractor.extract(path)).toEqual({ text: '', problem: 'timeout' })
  await extractor.close()
})

test('closing resolves pending extractions as interrupted', async () => {
  const path = join(temporaryFolder({ 'a.txt': 'one' }), 'a.txt')
  const extractor = new TextExtractor()
  const texts = [extractor.extract(path), extractor.extract(path)]
  await extractor.close()
  for (const { problem } of await Promise.all(texts)) expect(problem).toBe('interrupted')
})
