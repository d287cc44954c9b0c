import { posix, win32 } from 'node:path'
import type { FileName } from '../../../nodes/distrisearch/files/version.ts'
import type { Records } from '../access/records.ts'
import { problemMessage } from '../extraction/extracted-text.ts'
import type { Desk } from '../files/desk.ts'
import { listFiles, Unavailable } from '../files/lookup.ts'
import { resourceId } from '../files/resource-id.ts'
import { extractionOf } from '../files/upload-id.ts'
import { readFolderReports } from './folder-reports.ts'
import { OWN_KEY_EXPOSED, type StoredSecrets } from './stored-secrets.ts'

/** A file that is not fully searchable, or an entry of a watched folder that its node could not store. */
export interface FileProblem extends FileName {
  readonly id: string
  readonly problem: string
  /** Where the file is on the host of its node. Absent for uploads. */
  readonly hostPath?: string
}

export async function listProblems(
  desk: Pick<Desk, 'ask'>,
  records: Records,
  secrets: StoredSecrets,
): Promise<readonly FileProblem[]> {
  const reports = await readFolderReports(records)
  const problems: FileProblem[] = []
  const add = ({ node, path }: FileName, problem: string): void => {
    const folder = reports.get(node)?.hostFolder
    const place = folder === undefined ? {} : { hostPath: hostPathOf(folder, path) }
    problems.push({ id: resourceId({ node, path }), node, path, problem, ...place })
  }
  const exposed = await secrets.exposure()
  if (exposed !== undefined) add(exposed, OWN_KEY_EXPOSED)
  for await (const file of listFiles(desk)) {
    const problem = problemMessage(extractionOf(file.upload))
    if (problem !== undefined) add(file, problem)
  }
  const { nodes, message } = await desk.ask({ type: 'NODES' })
  if (nodes === undefined) throw new Unavailable(message)
  for (const [node, report] of reports) {
    // Nothing would ever correct the report of a node that has left.
    if (!nodes.some(({ url }) => url === report.url)) continue
    for (const { path, message: problem } of report.problems) add({ node, path }, problem)
  }
  return problems
}

/** The host may have another operating system than this process. */
export function hostPathOf(hostFolder: string, path: string): string {
  return (hostFolder.startsWith('/') ? posix : win32).join(hostFolder, path)
}
