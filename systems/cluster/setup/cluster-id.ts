import { rmSync } from 'node:fs'
import { drawLabel, labelFileOf, readLabel, writeLabel } from '../../../runtime/host/data/cluster-files.ts'
import { hasDisk } from '../../../runtime/host/data/disk-image.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { dataDirectoryOf, type Layout } from '../layout.ts'
import { serversWithData } from '../configuration.ts'
import { pathExists } from '../../../runtime/disk/io-error.ts'

export function drawClusterId({ idFile }: Layout): void {
  writeLabel(idFile, drawLabel('final'))
}

/** Gives a configuration that is written from scratch the id of the data that is here, or a new id if there is none. */
export function chooseClusterId(layout: Layout): void {
  const folders = serversWithData(layout)
    .map((id) => dataDirectoryOf(layout, id))
    .filter((folder) => hasDisk(folder) || pathExists(labelFileOf(folder)))
  const ids = new Set(
    folders
      .map((folder) => readLabel(labelFileOf(folder)))
      .flatMap((label) => (label?.status === 'final' ? [label.id] : [])),
  )
  const [id, other] = ids
  if (other !== undefined)
    throw new UsageError(
      'other-cluster',
      `${layout.data} mixes the data of the clusters ${id} and ${other}. Compare the cluster.id files, and move one cluster's folders away.`,
    )
  if (id !== undefined) writeLabel(layout.idFile, { id, status: 'final' })
  else if (folders.length === 0) drawClusterId(layout)
  // Nodes with data of an earlier release agree on an id when they run.
  else rmSync(layout.idFile, { force: true })
}

/** Marks a new data directory as this cluster's. */
export function labelNewData({ idFile }: Layout, dataDirectory: string): void {
  writeLabel(labelFileOf(dataDirectory), readLabel(idFile) ?? drawLabel('new'))
}
