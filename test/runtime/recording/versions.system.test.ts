import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ReplayNode } from '../../../runtime/recording/replay/replay-node.ts'
import { MAGIC } from '../../../runtime/recording/segments/layout.ts'
import { readSegment } from '../../../runtime/recording/segments/read-segment.ts'
import { randomStream } from '../../../sim/random/random.ts'
import { recordedWalk, walker } from './support/recorded.ts'

test('a version 3 recording replays with the legacy random streams, and a version 4 recording does not', async () => {
  const folder = join(await recordedWalk(1), 'a')
  const path = join(folder, readdirSync(folder)[0]!)
  const usesLegacyStreams = (): boolean => {
    const { head, image } = readSegment(path)!
    const { random, luck } = new ReplayNode(head, image, { machine: () => walker(1), protocol: {} })
    return random.named('sum').float() === randomStream(head.seed, 'node', 'a', luck, 'sum').float()
  }
  expect(usesLegacyStreams()).toBe(false)
  const bytes = readFileSync(path)
  bytes[MAGIC.length] = 3
  writeFileSync(path, bytes)
  expect(usesLegacyStreams()).toBe(true)
})
