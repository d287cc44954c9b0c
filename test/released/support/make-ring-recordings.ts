import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { pack } from './archive.ts'
import { type Build, mustRun } from './petrel.ts'

const BASE_PORT = 25_501
/** A ring needs this long to agree on its members. */
const SETTLE_MS = 8_000

const REQUESTS = {
  'dht-kv': ['set bird petrel', 'set fish cod', 'delete fish', 'get bird'],
  distrisearch: ['put storm.txt news/storm.txt', 'search seabird'],
}

/** Records three nodes of a system whose nodes join by themselves. The recording names the revision of their protocol. */
export async function makeRingRecording(build: Build, release: string, system: keyof typeof REQUESTS): Promise<void> {
  const scratch = join(release, `${system}-scratch`)
  const recording = join(release, `${system}-recording`)
  mkdirSync(scratch)
  writeFileSync(join(scratch, 'storm.txt'), 'The storm petrel is a small seabird.\n')
  const up = ['up', system, '--nodes', '3', '--base-port', `${BASE_PORT}`, '--record', recording]
  const cluster = build.start(scratch, up)
  try {
    await cluster.says(/(?:[^]*?is a member of the ring){3}/)
    await setTimeout(SETTLE_MS)
    for (const request of REQUESTS[system]) mustRun(build, scratch, `client ${system} ${request}`)
  } finally {
    await cluster.interrupt()
  }
  rmSync(scratch, { recursive: true })
  pack(recording)
}
