import type { Figure } from '../../reports/documents/json.ts'
import { Site } from './site.ts'
import { DIRECTORY, restoreKeys, rewrite, sendJson, SERVERS } from './stores.ts'
import { atTwoSizes, type Measured } from './two-sizes.ts'

/** Three servers start on their keys, and then take writes through a gateway. */
export function raftKvGrowth(keys = 100_000): Promise<readonly Figure[]> {
  return atTwoSizes('growth-raft-kv', 'key', keys, measure)
}

async function measure(keys: number): Promise<Measured> {
  await using site = await Site.open()
  await restoreKeys(site, 'raft-kv', keys)
  for (const id of SERVERS) site.startNode('raft-kv', id, ...DIRECTORY)
  const port = site.basePort + SERVERS.length
  site.start('client', 'raft-kv', ...DIRECTORY, '--http', port)
  const hasLastKey = async (): Promise<boolean> =>
    (await sendJson(port, 'GET', `/api/value?key=key${keys - 1}`)) === 200
  await site.until('the last key can be read', hasLastKey)
  await site.untilReady()
  await rewrite(keys, (key, value) => sendJson(port, 'PUT', `/api/value?key=${key}`, { value }))
  return { usages: await site.readUsages() }
}
