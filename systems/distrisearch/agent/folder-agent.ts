import { resolve } from 'node:path'
import { passiveService, type PeerService } from '../../../runtime/host/services.ts'
import type { Desk } from '../files/desk.ts'
import { Unavailable } from '../files/lookup.ts'
import { FolderMirror, type MirrorServices } from './folder-mirror.ts'
import { FolderReporter } from './folder-reports.ts'
import { keepTrying } from './keep-trying.ts'
import { hasWatchedAny, openFolder, watchedNames } from './watched-folders.ts'

export interface FolderAgentOptions extends MirrorServices {
  /** The folder's path on the host, if the node runs in a container. */
  readonly hostFolder?: string | undefined
}

/** The agent of a node's folder. Without a folder, it only withdraws the problems that it reported for earlier ones. */
export function agentFor(folder: string | undefined, options: FolderAgentOptions): PeerService {
  const closing = new AbortController()
  let running: Promise<void> | undefined
  return {
    ...passiveService,
    async start() {
      const watch = (): Promise<void> => run(folder, options, closing.signal)
      // Not awaited: the agent needs the machine, which starts after its peer services.
      running = keepTrying('Watching the folder', options.log, closing.signal, watch)
    },
    async stop() {
      closing.abort()
      await running
    },
  }
}

async function run(given: string | undefined, options: FolderAgentOptions, signal: AbortSignal): Promise<void> {
  const { dataDirectory, desk, secrets } = options
  if (given === undefined && !hasWatchedAny(dataDirectory)) return
  const nodeName = await ownName(desk)
  if (given === undefined) return withdrawReports(options, watchedNames(dataDirectory, nodeName))
  // The sweep must see a stored key before the mirror deletes it, or nobody would be told.
  if (!secrets.hasRemovedKeys) throw new Unavailable('the cluster has not been checked for stored keys yet')
  const folder = resolve(given)
  const watched = await openFolder(desk, { dataDirectory, nodeName, folder, hostFolder: options.hostFolder ?? folder })
  const earlierNames = watchedNames(dataDirectory, nodeName).filter((name) => name !== watched.name)
  await withdrawReports(options, earlierNames)
  if (earlierNames.length > 0) {
    const problem = `Stored under ${watched.name}/. The files of other folders stay under ${earlierNames.join('/, ')}/.`
    options.log.info({ note: 'folder/watching', detail: { path: watched.folder, problem } }, problem)
  }
  await new FolderMirror(options, folder, watched, signal).run()
}

async function withdrawReports({ records, log }: FolderAgentOptions, names: readonly string[]): Promise<void> {
  for (const name of names) await new FolderReporter(records, name, log).withdraw()
}

async function ownName(desk: Desk): Promise<string> {
  const { nodes = [] } = await desk.ask({ type: 'NODES' })
  const self = nodes.find(({ isSelf }) => isSelf)
  if (self === undefined) throw new Unavailable('this node is not a member yet')
  return self.name
}
