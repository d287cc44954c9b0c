import { copyFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { drawLabel, labelFileOf, readLabel, writeLabel } from '../../../runtime/host/data/cluster-files.ts'
import { writeDisk } from '../../../runtime/host/data/disk-image.ts'
import type { HostedMachine } from '../../../runtime/host/host-machine.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { heard, hosted, until } from './support/hosted.ts'

const OLD_DISK = new Map([['journal', Uint8Array.of(1)]])

/** Three members that keep sending to each other. One that starts without `hasIds` acts like an earlier release. */
async function cluster(type: 'datagram' | 'stream') {
  const names = ['a', 'b', 'c']
  const ports = await reservePorts(names.length)
  const peers = Object.fromEntries(names.map((name, index) => [name, { host: '127.0.0.1', port: ports[index]! }]))
  const folder = temporaryFolder()
  for (const name of names) writeDisk(join(folder, name), OLD_DISK)
  return {
    labelFile: (name: string) => labelFileOf(join(folder, name)),
    start: (self: string, hasIds = true) =>
      hosted(
        self,
        {
          start: (ctx) => ctx.setTimer('send', 20),
          onTimer: (ctx) => {
            for (const to of names) if (to !== self) ctx.send(to, { type, n: 0 })
            ctx.setTimer('send', 20)
          },
        },
        { peers, dataDirectory: join(folder, self), ...(hasIds && { cluster: { members: () => names } }) },
      ),
  }
}

const countFrom = (node: HostedMachine, from: string): number =>
  heard(node).filter((line) => line.endsWith(`from ${from}`)).length
const hasRefused = (node: HostedMachine): boolean => node.figures.drops.has('another cluster')

async function allTalk(nodes: readonly HostedMachine[]): Promise<void> {
  for (const node of nodes)
    for (const { self } of nodes) {
      const before = countFrom(node, self)
      if (self !== node.self) await until(() => countFrom(node, self) > before)
    }
}

describe.each(['datagram', 'stream'] as const)('with %ss', (type) => {
  test('a cluster keeps working during a rolling upgrade, and has one id after it', async () => {
    const { start, labelFile } = await cluster(type)
    const nodes = await Promise.all(['a', 'b', 'c'].map((name) => start(name, false)))
    const labels = () => nodes.map(({ self }) => readLabel(labelFile(self)))
    for (const [index, node] of nodes.entries()) {
      expect(labels().map((label) => label?.status)).not.toContain('final')
      await node.stop()
      nodes[index] = await start(node.self)
      await allTalk(nodes)
    }
    await until(() => labels().every((label) => label?.status === 'final'), labels)
    expect(new Set(labels().map((label) => label!.id)).size).toBe(1)
    await allTalk(nodes)
  })

  test.each(['another id', 'data from before ids', 'an earlier release'])('a peer with %s is refused', async (kind) => {
    const { start, labelFile } = await cluster(type)
    const label = drawLabel('final')
    for (const name of ['a', 'b']) writeLabel(labelFile(name), label)
    if (kind === 'another id') writeLabel(labelFile('c'), drawLabel('final'))
    const [a, b] = await Promise.all([start('a'), start('b'), start('c', kind !== 'an earlier release')])
    await until(() => hasRefused(a) && hasRefused(b))
    await allTalk([a, b])
    expect([countFrom(a, 'c'), countFrom(b, 'c')]).toEqual([0, 0])
    expect(readLabel(labelFile('c'))?.id).not.toBe(label.id)
  })
})

test('a new cluster refuses a data directory that predates cluster ids, and adds no files to it', async () => {
  const folder = temporaryFolder()
  const [dataDirectory, idFile] = [join(folder, 'a'), join(folder, 'id')]
  writeDisk(dataDirectory, OLD_DISK)
  const files = readdirSync(dataDirectory)
  writeLabel(idFile, drawLabel('final'))
  await expect(hosted('a', {}, { dataDirectory, cluster: { idFile, members: () => ['a'] } })).rejects.toThrow(
    /holds data of another cluster.*before the upgrade, copy/,
  )
  expect(readdirSync(dataDirectory)).toEqual(files)
  copyFileSync(idFile, labelFileOf(dataDirectory))
  expect((await hosted('a', {}, { dataDirectory, cluster: { idFile, members: () => ['a'] } })).isRunning).toBe(true)
})
