import { expect, test } from 'vitest'
import { present, releasesWith, unpacked } from './support/releases.ts'

const ARCHIVE = 'distrisearch-recording'

test.each(releasesWith(ARCHIVE))(
  'a restarted DistriSearch cluster recorded by %s replays completely',
  async (release) => {
    const { stdout, status } = await present.call(unpacked(release, ARCHIVE), ['replay', '.', '--json'])
    const { divergence, events } = JSON.parse(stdout)
    expect({ divergence, status }).toEqual({ divergence: null, status: 0 })
    expect(events).toBeGreaterThan(500)
  },
)
