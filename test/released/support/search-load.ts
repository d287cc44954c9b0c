import { setTimeout } from 'node:timers/promises'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'

const PAUSE_MS = 200

/** Uploads files through each node in turn until it is stopped. Some of the nodes may be down. */
export function uploadLoad(keyFile: string, ports: readonly number[]) {
  const asOperator = searchAccess.fetch(keyFile)
  const acknowledged: string[] = []
  const stopped = new AbortController()
  const uploading = (async () => {
    for (let turn = 0; !stopped.signal.aborted; turn++) {
      const path = `load/${turn}.txt`
      const url = `https://127.0.0.1:${ports[turn % ports.length]}/api/files?path=${path}`
      const response = await asOperator(url, { method: 'PUT', body: path }).catch(() => undefined)
      if (response?.ok === true) acknowledged.push(path)
      await setTimeout(PAUSE_MS)
    }
  })()
  return {
    /** The paths of the stored files. Each file contains its path. */
    acknowledged,
    stop: (): Promise<void> => {
      stopped.abort()
      return uploading
    },
    download: async (port: number, path: string): Promise<string> => {
      const id = resourceId({ node: 'uploads', path })
      return (await asOperator(`https://127.0.0.1:${port}/api/files/${id}/download`)).text()
    },
  }
}
