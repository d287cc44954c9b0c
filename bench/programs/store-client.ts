import type { NodeOperation } from '../../nodejs/node-client.ts'
import type { Operation } from './programs.ts'

/** The client of both the simulated and the real service. */
export async function request(host: string, { action, key, value }: Operation): Promise<unknown> {
  const put = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ value }) }
  const response = await fetch(`http://${host}/${key}`, action === 'set' ? put : {})
  if (!response.ok) throw new Error(`status ${response.status}`)
  return ((await response.json()) as { readonly value: unknown }).value
}

// oxlint-disable-next-line import/no-default-export
export default async function simulatedClient({ input, servers }: NodeOperation<Operation>): Promise<unknown> {
  return await request(`${servers[0]}:3000`, input)
}
