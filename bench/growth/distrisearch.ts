import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Figure } from '../../reports/documents/json.ts'
import { madeFile } from '../full-text/made-files.ts'
import { Site } from './site.ts'
import { DIRECTORY, SERVERS } from './stores.ts'
import { atTwoSizes, type Measured } from './two-sizes.ts'

/** Reading the metrics costs the nodes CPU time, so it is done seldom. */
const COUNT_EVERY_MS = 1000

/** Three nodes store and index the text files of a folder that one of them watches. */
export function distriSearchGrowth(files = 2000): Promise<readonly Figure[]> {
  return atTwoSizes('growth-distrisearch', 'file', files, measure)
}

async function measure(files: number): Promise<Measured> {
  await using site = await Site.open()
  const watched = join(site.folder, 'watched')
  mkdirSync(watched)
  await site.run('setup', 'distrisearch', '--nodes', SERVERS.length, '--base-port', site.basePort, ...DIRECTORY)
  for (const id of SERVERS)
    site.startNode('distrisearch', id, ...DIRECTORY, ...(id === 'n1' ? ['--folder', watched] : []))
  const atStart = await site.untilReady()
  const startedMs = performance.now()
  writeFiles(watched, files)
  for (const node of SERVERS.keys()) {
    await site.until('each node has all files', async () => {
      await sleep(COUNT_EVERY_MS)
      return ((await site.readGauge(node, 'distrisearch_files')) ?? 0) >= files
    })
  }
  const duration = { name: 'duration', value: (performance.now() - startedMs) / 1000, unit: 's' }
  return { usages: await site.readUsages(atStart), figures: [duration] }
}

function writeFiles(watched: string, files: number): void {
  for (let number = 0; number < files; number++) {
    const { folder, text } = madeFile(number)
    mkdirSync(join(watched, folder), { recursive: true })
    writeFileSync(join(watched, folder, `${number}.txt`), text!)
  }
}
