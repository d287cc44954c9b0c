import type { Disk } from '../../../sim/machine/machine.ts'
import { readAtomically, writeAtomically } from '../../storage/atomic-file.ts'
import type { Plan } from '../declaration/plan.ts'

const PATH = 'layout'

/**
 * Records the layout that the stored rows belong to. Rows that were sharded or computed otherwise would give wrong answers, so
 * `discard` must durably drop them first. `fitsUnrecorded` decides for a disk that has no record yet.
 */
export function adoptLayout(disk: Disk, { layout, shape }: Plan, fitsUnrecorded: boolean, discard: () => void): void {
  const stored = readAtomically(disk, PATH)
  if (stored === layout) return
  const fits = stored === undefined ? fitsUnrecorded : stored === shape
  if (!fits) discard()
  writeAtomically(disk, PATH, layout)
}
