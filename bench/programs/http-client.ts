import type { NodeOperation } from '../../nodejs/node-client.ts'
import type { Operation } from './programs.ts'

// A Node client must be the default export of its file.
// oxlint-disable-next-line import/no-default-export
export default async function ask({ id, input, servers }: NodeOperation<Operation>): Promise<string> {
  const write = input.action === 'set' ? { method: 'PUT', body: input.value } : {}
  const response = await fetch(`http://${servers[id % servers.length]}:3000/${input.key}`, write)
  return await response.text()
}
