import { describe, expect, test } from 'vitest'
import { InjectedDiskFaults } from '../../../runner/chaos/servers/injected-disk-faults.ts'
import { InjectedLinkFaults } from '../../../runner/chaos/servers/injected-link-faults.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import { independentStream } from '../../../sim/random/random.ts'

const FAIR = { latencyMs: [2, 2], loss: 0, duplication: 0 } as const
const lasting = { id: 1, atMs: 0, forMs: 100 }

function linksUnder(...faults: Fault[]): InjectedLinkFaults {
  const links = new InjectedLinkFaults('n1', FAIR, independentStream(1, 'test'), () => 0)
  links.setActiveFaults(faults.map((fault) => ({ fault, leftMs: 100 })))
  return links
}

describe('injected link faults', () => {
  test('leave the network latency unchanged when none is active', () => {
    expect(linksUnder().datagram('n2')).toEqual([2])
    expect(linksUnder().frame('n2')).toBe(2)
  })

  test('a partition drops datagrams, holds frames until it ends and blocks connections', () => {
    const links = linksUnder({ ...lasting, kind: 'partition', groups: [['n1'], ['n2']] })
    expect([links.datagram('n2'), links.frame('n2'), links.connects('n2')]).toEqual([[], 102, false])
    expect(links.datagram('n3')).toEqual([2])
  })

  test('a one-way partition allows datagrams in the other direction but blocks connections', () => {
    const links = linksUnder({ ...lasting, kind: 'one-way-partition', from: ['n2'], to: ['n1'] })
    expect(links.datagram('n2')).toEqual([2])
    expect(links.connects('n2')).toBe(false)
  })

  test('drop, duplicate, delay and hold datagrams', () => {
    expect(linksUnder({ ...lasting, kind: 'loss', probability: 1 }).datagram('n2')).toEqual([])
    expect(linksUnder({ ...lasting, kind: 'duplication', probability: 1, to: ['n2'] }).datagram('n2')).toEqual([2, 2])
    expect(linksUnder({ ...lasting, kind: 'slow-link', factor: 5, to: ['n3'] }).datagram('n2')).toEqual([2])
    expect(linksUnder({ ...lasting, kind: 'slow-link', factor: 5 }).datagram('n2')).toEqual([10])
    expect(linksUnder({ ...lasting, kind: 'clog' }).datagram('n2')).toEqual([100])
  })

  test('apply zone latency and network bandwidth, which a bandwidth fault reduces', () => {
    const zones = {
      nodes: [['n1'], ['n2']],
      latencyMs: [
        [
          [1, 1],
          [40, 40],
        ],
        [
          [70, 70],
          [1, 1],
        ],
      ],
    } as const
    const links = new InjectedLinkFaults(
      'n1',
      { ...FAIR, zones, bytesPerSecond: 1000 },
      independentStream(1, 'test'),
      () => 0,
    )
    expect([links.datagram('n2'), links.datagram('n3'), links.bytesPerSecond('n2')]).toEqual([[40], [2], 1000])
    links.setActiveFaults([{ fault: { ...lasting, kind: 'bandwidth', bytesPerSecond: 10, to: ['n2'] }, leftMs: 100 }])
    expect([links.bytesPerSecond('n2'), links.bytesPerSecond('n3')]).toEqual([10, 1000])
  })
})

test('injected disk faults affect only the targeted node', () => {
  const disk = new InjectedDiskFaults('n1', [1, 1], independentStream(1, 'test'))
  disk.setActiveFaults([
    { fault: { ...lasting, kind: 'disk-full', node: 'n1' }, leftMs: 100 },
    { fault: { ...lasting, kind: 'slow-sync', node: 'n1', byMs: 40 }, leftMs: 100 },
    { fault: { ...lasting, kind: 'disk-error', node: 'n2', probability: 1 }, leftMs: 100 },
  ])
  expect([disk.operation('read'), disk.hasFailed]).toEqual([undefined, false])
  expect([disk.operation('grow'), disk.hasFailed, disk.sync()]).toEqual(['ENOSPC', true, 41])
})
