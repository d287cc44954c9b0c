import { quoted } from '../../reports/text/quoted.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { apiFetch } from '../cluster/api-token.ts'
import { attempt } from '../cluster/attempt.ts'
import { storeBackup } from '../cluster/backup-file.ts'
import { isSetUp, NODE_NAME } from '../cluster/configuration.ts'
import { fetchUntil } from '../cluster/deadline.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { checkedFetch } from '../cluster/other-cluster.ts'
import type { Shown } from '../cluster/system/shown.ts'
import {
  backupFileWork,
  type BackupWork,
  DEFAULT_RETRY_MS,
  describeBackup,
  saveBackup,
} from '../compose/backup-requests.ts'
import { containerPath } from '../compose/nodes.ts'
import { composeCommandOf, readPublished, runsInContainers } from '../compose/published.ts'
import { configuredHere } from '../fixed/server-file.ts'
import { downloadBackup } from './backup-over-http.ts'
import { raftEntries } from './backup.ts'
import type { SessionOptions } from './client-session.ts'

/** The work of a backup request, a usage message, or undefined for any other request. */
export function backupWork(source: SessionOptions, words: readonly string[]): BackupWork | string | undefined {
  const { layout, system } = source
  const [action, server = '', file = ''] = words
  if (action !== 'recover') return backupFileWork(layout, system, words, (to, deadline) => backUp(source, to, deadline))
  if (words.length !== 3 || !NODE_NAME.test(server)) return 'Usage: recover SERVER FILE.'
  // The data folder on the host has only the initial disks.
  if (runsInContainers(layout)) return describeRecoveryInContainers(layout, system.name, server, file)
  return () => attempt(() => recover(source, server, file))
}

async function backUp(source: SessionOptions, file: string, deadline: AbortSignal): Promise<Shown> {
  const { layout, system, client, cluster, timeoutMs = DEFAULT_RETRY_MS } = source
  const api = readPublished(layout)?.[0]
  if (api === undefined) {
    const entries = raftEntries({ layout, system, client, cluster }, timeoutMs, deadline)
    return saveBackup(layout, system, file, { entries })
  }
  const fetchFrom = fetchUntil(checkedFetch(apiFetch(layout), cluster), deadline)
  const content = downloadBackup(fetchFrom, nodeUrl(api, 'http'), timeoutMs)
  return describeBackup(system, file, await storeBackup(file, system.name, content))
}

function describeRecoveryInContainers(layout: Layout, system: string, server: NodeId, file: string): string {
  const compose = composeCommandOf(layout)
  const copy = `survivor-${server}`
  return [
    `The disk of ${server} is in a volume. Copy it to the host, and recover from the copy:`,
    `${compose} stop ${server}`,
    `mkdir -m 700 ${copy} ${copy}/configuration ${copy}/data ${copy}/data/${server}`,
    `${compose} cp ${server}:${containerPath(system, 'configuration')}/. ${copy}/configuration`,
    `${compose} cp ${server}:${containerPath(system, 'data', server)}/. ${copy}/data/${server}`,
    `petrel client ${system} recover ${server} ${quoted(file)} --directory ${copy}`,
  ].join('\n  ')
}

async function recover(source: SessionOptions, server: string, file: string): Promise<Shown> {
  const { describeLoss, readSurvivor } = await import('./recovery.ts')
  const { layout, system } = source
  const { entries, survivor } = await readSurvivor(
    server,
    dataDirectoryOf(layout, server),
    system.replication,
    isMarkedRemoved(source, server),
  )
  const { text, document } = await saveBackup(layout, system, file, { entries })
  const next = `Next: petrel setup ${system.name} --restore ${quoted(file)} --directory NEW`
  return {
    outcome: 'yes',
    text: [text, ...describeLoss(survivor), next].join('\n'),
    document: { ...document, ...survivor },
  }
}

/** A server that was down at the time has no record of its removal, but its configuration does. */
function isMarkedRemoved({ layout, system }: SessionOptions, server: string): boolean {
  try {
    if (!isSetUp(layout)) return false
    return configuredHere(layout, system).some(({ node, state }) => node === server && state === 'removed')
  } catch (error) {
    // Recovery must work with a damaged configuration.
    if (error instanceof UsageError) return false
    throw error
  }
}
