import type { Host, HostRequest } from '../external/host.ts'

/** The stores whose definition has a `serverVariable`. */
const MODULES = {
  postgres: () => import('../postgres/external/host.ts'),
  redis: () => import('../redis/external/host.ts'),
}

/** Opening a host also removes the scratch objects of owners that are gone. */
export async function loadHost({ address, owner }: HostRequest): Promise<Host> {
  const { openHost } = await MODULES[address.kind as keyof typeof MODULES]()
  return await openHost(address, owner)
}
