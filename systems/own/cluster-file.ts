/** Converts the `cluster.json` of a scenario's cluster, which releases up to 0.9 wrote, to the files of any other cluster. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { pathExists } from '../../runtime/disk/io-error.ts'
import { makePrivateFolder } from '../../runtime/disk/make-folder.ts'
import { diskFolderOf, hasDisk, writeDisk } from '../../runtime/host/data/disk-image.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { address, readChecked } from '../cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { drawClusterId, labelNewData } from '../cluster/setup/cluster-id.ts'
import { writeNodeFiles } from '../cluster/setup/set-up.ts'
import { writeJson } from '../cluster/setup/write-json.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { listNodes } from '../../nodes/system/system-node.ts'

const clusterSchema = z.object({
  scenario: z.string(),
  nodes: z.int().positive(),
  peers: z.record(z.string(), address),
})

/** The old file goes last, so an interrupted conversion is repeated. */
export function upgradeClusterFile(layout: Layout, system: DeployedSystem): void {
  const file = join(layout.configuration, 'cluster.json')
  if (!pathExists(file)) return
  const { scenario, nodes, peers } = readChecked(file, clusterSchema, system.name)
  if (scenario !== system.name)
    throw new UsageError(
      'other-system',
      `${layout.directory} belongs to ${scenario}, not ${system.name}. Use another --directory.`,
    )
  const parameters = { nodes }
  const ids = Object.values(listNodes(system.definition, parameters)).flat()
  const missing = ids.find((id) => !Object.hasOwn(peers, id))
  if (missing !== undefined) throw new UsageError('bad-configuration', `${file} has no address for ${missing}.`)
  const addresses = Object.fromEntries(ids.map((id) => [id, peers[id]!]))
  const steps = system.membership.setUpSteps(layout, system, { addresses, clients: 0, parameters })
  if (!pathExists(layout.idFile)) drawClusterId(layout)
  for (const id of ids) {
    const folder = dataDirectoryOf(layout, id)
    makePrivateFolder(folder)
    // A node of such a cluster got its disk when it first started.
    if (!hasDisk(folder)) writeDisk(folder, steps.firstDisk(id))
    // Without this folder, a node that has never stored anything would count as having lost its disk.
    makePrivateFolder(diskFolderOf(folder))
    labelNewData(layout, folder)
  }
  writeNodeFiles(layout, system, steps, addresses, steps.servers ?? ids)
  writeJson(layout.parametersFile, parameters)
  rmSync(file)
}
