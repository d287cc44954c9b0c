import { warn } from '../../runner/terminal/output.ts'
import { serversWithData } from '../cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import type { ClusterObserver, RunningCluster, UpSteps } from '../cluster/system/membership.ts'
import type { UpFlags } from '../cluster/system/options.ts'
import { tellLoginLink } from './login-link.ts'
import { openSetUp, refuseOtherSetUp } from './open-set-up.ts'
import {
  isRestoreUnfinished,
  markRestoreUnfinished,
  type Restore,
  restoreFrom,
  restoreOnceJoined,
} from './restored-files.ts'
import type { OpenSystem } from './system.ts'
import { refuseFolder } from './watched-folder.ts'

export function ringUpSteps(layout: Layout, system: OpenSystem, flags: UpFlags): UpSteps {
  const dataDirectories = serversWithData(layout).map((id) => dataDirectoryOf(layout, id))
  refuseFolder(system, flags, dataDirectories)
  const restore = restoreFrom(system, layout, flags.restore)
  return {
    use: 'Send requests to its nodes over HTTP',
    canMoveServers: false,
    setUpOptions: openSetUp(system, flags),
    checkFlags: (servers) => refuseOtherSetUp(layout, system, servers, flags),
    prepare: () => {
      if (restore === undefined && isRestoreUnfinished(layout))
        warn(
          `The restore of this cluster did not finish, so files may be missing. Continue it with petrel client ${system.name} restore FOLDER.`,
        )
      markRestoreUnfinished(layout, restore !== undefined)
    },
    observe: (cluster) => observeFirstNode(layout, system, restore, cluster),
    describeUnfinished: () =>
      isRestoreUnfinished(layout)
        ? 'The restore is incomplete, so the cluster was stopped. Repeat the command to finish it, or start the cluster without --restore to use what was restored.'
        : undefined,
  }
}

/** Once the first node has joined, prints its login link and restores the checkpoint through it. */
function observeFirstNode(
  layout: Layout,
  system: OpenSystem,
  restore: Restore | undefined,
  { servers: [first], say, stop }: RunningCluster,
): ClusterObserver {
  if (first === undefined) return { noted: () => undefined }
  const listeners = [
    tellLoginLink(layout, system, first, (text) => say(first, 'green', text)),
    restoreOnceJoined(restore, layout, system, first, ({ outcome, text }) => {
      for (const line of text.split('\n')) say(first, outcome === 'yes' ? 'green' : 'red', line)
      if (outcome === 'yes') markRestoreUnfinished(layout, false)
      else stop()
    }),
  ]
  return {
    noted: (server, event) => {
      if (server === first) for (const listener of listeners) listener(event)
    },
  }
}
