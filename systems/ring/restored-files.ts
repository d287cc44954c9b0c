import { rmSync } from 'node:fs'
import { join, resolve as resolvePath } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { isSetUp } from '../cluster/configuration.ts'
import { readOpenNode } from './node-files.ts'
import { writeDurably } from '../../runtime/disk/durable.ts'
import type { Layout } from '../cluster/layout.ts'
import type { OpenSystem } from './system.ts'
import type { Shown } from '../cluster/system/shown.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

const MAX_ATTEMPTS = 5
const RETRY_MS = 2_000

export type Restore = (urls: readonly string[], keyFile: string) => Promise<Shown>

/** Returns the function that restores the checkpoint in `folder`, if given. Throws if restoring is not possible. */
export function restoreFrom(system: OpenSystem, layout: Layout, folder: string | undefined): Restore | undefined {
  if (folder === undefined) return undefined
  const work = system.client?.workOf(['restore', resolvePath(folder)])
  if (isSetUp(layout) && !isRestoreUnfinished(layout)) {
    throw new UsageError(
      'not-empty',
      `${layout.directory} is already set up. Use another --directory, or restore into it with petrel client ${system.name} restore.`,
    )
  }
  return work
}

function markerOf({ directory }: Layout): string {
  return join(directory, 'restore-unfinished')
}

/** Whether `petrel up --restore` created this cluster and was stopped before it had restored every file. */
export function isRestoreUnfinished(layout: Layout): boolean {
  return pathExists(markerOf(layout))
}

export function markRestoreUnfinished(layout: Layout, isUnfinished: boolean): void {
  if (isUnfinished) writeDurably(markerOf(layout), '')
  else rmSync(markerOf(layout), { force: true })
}

/** Returns a note listener that runs the restore once the node has joined. */
export function restoreOnceJoined(
  restore: Restore | undefined,
  layout: Layout,
  system: OpenSystem,
  node: NodeId,
  tell: (shown: Shown) => void,
): (event: string) => void {
  if (restore === undefined) return () => undefined
  let isBegun = false
  return (event) => {
    if (isBegun || !system.hasJoined(event)) return
    isBegun = true
    void withRetries(() => restore([readOpenNode(layout, system, node).url], layout.keyFile)).then(tell)
  }
}

/** The ring is still forming at first. A restore is idempotent, and one that found damage (`no`) would find it again. */
async function withRetries(restore: () => Promise<Shown>): Promise<Shown> {
  for (let attempt = 1; ; attempt++) {
    const shown = await restore().catch((error: unknown): Shown => ({
      outcome: 'failed',
      text: String(error),
      document: {},
    }))
    if (shown.outcome === 'yes' || shown.outcome === 'no' || attempt === MAX_ATTEMPTS) return shown
    await setTimeout(RETRY_MS, undefined, { ref: false })
  }
}
