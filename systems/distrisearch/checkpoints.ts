import { quoted } from '../../reports/text/quoted.ts'
import type { Backups } from '../cluster/system/membership.ts'
import { clientCommandOf, startCommandOf } from '../compose/next-steps.ts'

/** Checkpoints are folders, which the client writes and restores while the cluster runs. */
export const searchCheckpoints: Backups = {
  exampleRequest: 'checkpoint distrisearch-backup',
  describeRestore: (layout, folder, inContainers) => {
    if (!inContainers) return 'Restore a checkpoint with petrel up distrisearch --restore FOLDER.'
    return [
      'A checkpoint is restored into running containers:',
      startCommandOf(layout),
      clientCommandOf(layout, 'distrisearch', `restore ${quoted(folder)}`),
    ].join('\n  ')
  },
}
