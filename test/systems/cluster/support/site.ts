import { cpSync, lstatSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { layoutOf } from '../../../../systems/cluster/layout.ts'
import { serverOptions } from '../../../../systems/cluster/server-options.ts'
import type { DeployedSystem } from '../../../../systems/cluster/system/system.ts'
import { type HostedMachine, hostMachine } from '../../../../runtime/host/host-machine.ts'
import { serveStatus } from '../../../../runtime/host/status-server.ts'
import { petrelInProcess } from '../../../cli/support/in-process.ts'
import type { Outcome } from '../../../cli/support/petrel.ts'
import { reservePorts } from '../../../support/ports.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'

export interface SiteNode {
  readonly node: HostedMachine
  /** Requests a path of the status server. */
  readonly probe: (path: string) => Promise<Response>
}

/** A cluster directory. Its nodes and commands run in this process, on real sockets and files. */
export interface Site {
  readonly system: DeployedSystem
  readonly directory: string
  readonly ports: readonly number[]
  readonly data: (id: string) => string
  readonly start: (id: string) => Promise<SiteNode>
  readonly petrel: (command: string, ...args: string[]) => Promise<Outcome>
}

export async function site(system: DeployedSystem, nodes: number, ...setupFlags: string[]): Promise<Site> {
  return siteAt(system, await reservePorts(nodes), setupFlags)
}

/** Another cluster at the same addresses. */
export function twinOf({ system, ports }: Site, ...setupFlags: string[]): Promise<Site> {
  return siteAt(system, ports, setupFlags)
}

async function siteAt(system: DeployedSystem, ports: readonly number[], setupFlags: readonly string[]): Promise<Site> {
  const directory = temporaryFolder({
    addresses: ports.map((port, index) => `n${index + 1} 127.0.0.1:${port}`).join('\n'),
  })
  const layout = layoutOf(directory)
  const petrel: Site['petrel'] = (command, ...args) =>
    petrelInProcess(directory, [command, system.name, ...args, '--directory', '.'])
  expect(await petrel('setup', '--addresses', 'addresses', ...setupFlags)).toMatchObject({ status: 0, stderr: '' })
  const changes =
    system.name === 'raft-kv' ? { TIME_TO_RETRY: '60s', SERVER_TIMEOUT: '2s' } : { GOSSIP_INTERVAL: '200ms' }
  writeFileSync(
    layout.parametersFile,
    JSON.stringify({ ...JSON.parse(readFileSync(layout.parametersFile, 'utf8')), ...changes }),
  )
  const start: Site['start'] = async (id) => {
    const options = serverOptions(layout, system, id)
    const node = await hostMachine(options)
    onTestFinished(async () => void (await node.kill()))
    const { address } = await serveStatus(node, { host: '127.0.0.1', port: 0 }, options.services)
    return { node, probe: (path) => fetch(`http://127.0.0.1:${address.port}${path}`) }
  }
  return { system, directory, ports, data: (id) => join(layout.data, id), start, petrel }
}

export function replaceFolder(from: string, to: string): void {
  rmSync(to, { recursive: true, force: true })
  cpSync(from, to, { recursive: true, filter: (path) => !lstatSync(path).isSocket() })
}

export async function readiness({ probe }: SiteNode, status: number): Promise<void> {
  await expect.poll(async () => (await probe('/readyz')).status, { timeout: 90_000, interval: 200 }).toBe(status)
}
