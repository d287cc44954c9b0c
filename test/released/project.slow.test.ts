import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { present, releasesWith, unpacked } from './support/releases.ts'

describe.each(releasesWith('project'))("in a user's project from %s", (release) => {
  test.each([
    'register.token',
    'register.saved.json',
    'store.token',
    'store-unshrunk.token',
    'stale-cache.token',
    'stale-cache-unshrunk.token',
  ])('%s reproduces its failure', async (file) => {
    const replayed = await present.call(unpacked(release, 'project'), ['replay', `tokens/${file}`, '--json'])
    expect(replayed).toMatchObject({ status: 1 })
    expect(JSON.parse(replayed.stdout)).toMatchObject({ outcome: 'reproduced' })
  })

  test('the corpus still recognises its known failure', async () => {
    const { status, stdout } = await present.call(unpacked(release, 'project'), ['corpus', 'run', '--json'])
    expect(JSON.parse(stdout)).toMatchObject({ runs: [{ outcome: 'as expected', verdict: 'violated' }] })
    expect(status).toBe(0)
  })

  test('the lesson plays to its end', async () => {
    const folder = unpacked(release, 'project')
    const { status, stdout } = await present.call(folder, ['learn', './lesson.ts', '--auto'])
    const source = readFileSync(join(folder, 'lesson.ts'), 'utf8')
    const transcript = readFileSync(join(folder, 'lesson.txt'), 'utf8')
    // Petrel's own wording may change. The author's texts must appear as they did.
    const texts = [...source.matchAll(/(?:tell|ask|change|why|summary): '(.+?)'/g)].map(([, text]) => text!)
    const shownIn = (output: string): readonly string[] =>
      texts.filter((text) => output.replaceAll(/\s+/g, ' ').includes(text))
    expect(shownIn(stdout)).toEqual(shownIn(transcript))
    expect(shownIn(stdout)).toContain(texts.at(-1))
    expect(status).toBe(0)
  })
})

test('the failures that sweeps of 75094801 saved open, and ask for the run that shows which faults they need', async () => {
  const { status, stderr } = await present.call(unpacked('75094801', 'project'), ['accept'])
  expect(status).toBe(2)
  expect(stderr.replaceAll(/\s+/g, ' ')).toMatch(/stale-cache .* which faults its failures need. Run it again/)
})
