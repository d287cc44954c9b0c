import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { MOST_CONFIGURATION_BYTES, readText } from '../../text/read-text.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { replaceDurably } from '../../disk/durable.ts'
import type { ClusterLabel } from '../../net/cluster-label.ts'
import { pathExists } from '../../disk/io-error.ts'

/** The path of the file that records which cluster a data directory belongs to. */
export function labelFileOf(dataDirectory: string): string {
  return join(dataDirectory, 'cluster.id')
}

/** Generates a cluster id. The lowest id wins, so those of new nodes sort last and cannot displace a proposed one. */
export function drawLabel(status: ClusterLabel['status']): ClusterLabel {
  return { id: (status === 'new' ? 'f' : 'c') + randomBytes(16).toString('hex').slice(1), status }
}

/** A label file has one line: the id, followed by the status unless that is final. */
export function writeLabel(file: string, { id, status }: ClusterLabel): void {
  replaceDurably(file, status === 'final' ? `${id}\n` : `${id} ${status}\n`)
}

export function readLabel(file: string): ClusterLabel | undefined {
  if (!pathExists(file)) return undefined
  const text = readText(file, MOST_CONFIGURATION_BYTES).trim().toLowerCase()
  const [, id, status = 'final'] = /^([\da-f]{32})(?: (new|proposed))?$/.exec(text) ?? []
  if (id !== undefined) return { id, status: status as ClusterLabel['status'] }
  throw new UsageError('bad-data', `${file} is damaged. Copy it from another node of the same cluster.`)
}
