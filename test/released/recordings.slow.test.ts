import { expect, test } from 'vitest'
import { present, releasesWith, unpacked } from './support/releases.ts'

const RECORDINGS = [
  ['distrisearch-recording', 500],
  ['dht-kv-recording', 100],
] as const

const cases = RECORDINGS.flatMap(([archive, minEvents]) =>
  releasesWith(archive).map((release) => ({ archive, release, minEvents })),
)

test.each(cases)(
  '$archive of $release opens whole, and replays until the current code diverges',
  async ({ archive, release, minEvents }) => {
    const { stdout, status } = await present.call(unpacked(release, archive), ['replay', '.', '--json'])
    const { divergence, events, incarnations } = JSON.parse(stdout)
    const recordedEvents = incarnations.reduce((sum: number, one: { events: number }) => sum + one.events, 0)
    expect(recordedEvents).toBeGreaterThan(minEvents)
    if (divergence === null) expect([status, events]).toEqual([0, recordedEvents])
    else expect([status, divergence.difference]).toEqual([3, expect.stringContaining('the recording has')])
  },
)
