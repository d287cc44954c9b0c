import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { planAddresses, readAddresses } from '../../../systems/cluster/setup/plan-addresses.ts'
import { readClient, readParameters } from '../../../systems/cluster/configuration.ts'
import { readServer } from '../../../systems/fixed/server-file.ts'
import { serverOptions } from '../../../systems/cluster/server-options.ts'
import { setUp } from '../../../systems/cluster/setup/set-up.ts'
import { raftKvSystem } from '../../../systems/raft-kv-entry.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { petrelJson } from '../../cli/support/petrel.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const ADDRESSES = {
  n1: { host: '127.0.0.1', port: 7101 },
  n2: { host: '127.0.0.1', port: 7102 },
  n3: { host: 'node.example', port: 7101 },
}

function fresh(): ReturnType<typeof layoutOf> {
  const layout = layoutOf(temporaryFolder())
  setUp(layout, raftKvSystem, { addresses: ADDRESSES, clients: 2 })
  return layout
}

const edit = (path: string, from: string, to: string): void =>
  writeFileSync(path, readFileSync(path, 'utf8').replace(from, to))

describe('set-up', () => {
  test('writes a file per server and client, and shared parameters with units', () => {
    const layout = fresh()
    expect(readServer(layout, raftKvSystem, 'n2')).toEqual({
      system: 'raft-kv',
      node: 'n2',
      listen: [ADDRESSES.n2],
      servers: ADDRESSES,
    })
    expect(readClient(layout, raftKvSystem, 'c2').servers).toEqual(ADDRESSES)
    expect(JSON.parse(readFileSync(layout.parametersFile, 'utf8'))).toMatchObject({ SERVER_TIMEOUT: '500ms' })
    expect(readParameters(layout, raftKvSystem)).toMatchObject({
      TIME_TO_RETRY: 10_000,
      ELECTION_INTERVAL: [400, 800],
    })
  })

  test('overwrites configuration only when forced, and never data', () => {
    const layout = fresh()
    const again = (force: boolean): unknown => setUp(layout, raftKvSystem, { addresses: ADDRESSES, clients: 1, force })
    const journal = join(layout.data, 'n1/disk/raft/journal')
    writeFileSync(journal, 'what n1 promised')
    const chosen = readFileSync(layout.parametersFile, 'utf8').replace('10s', '11s')
    writeFileSync(layout.parametersFile, chosen)
    expect(() => again(false)).toThrow(/is already set up\. Use another --directory, or .* --force\.$/)
    rmSync(join(layout.configuration, 'n1.json'))
    again(true)
    expect(existsSync(join(layout.configuration, 'n1.json'))).toBe(true)
    expect(readFileSync(journal, 'utf8')).toBe('what n1 promised')
    expect(readFileSync(layout.parametersFile, 'utf8')).toContain('11s')
  })

  test('does not recreate a lost disk, and that server refuses to start', () => {
    const layout = fresh()
    rmSync(join(layout.data, 'n1'), { recursive: true })
    rmSync(layout.configuration, { recursive: true })
    const again = (force: boolean): ReturnType<typeof setUp> =>
      setUp(layout, raftKvSystem, { addresses: ADDRESSES, clients: 2, force })
    expect(() => again(false)).toThrow(/holds the data of servers without their configuration/)
    expect(again(true).withoutDisk).toEqual(['n1'])
    expect(() => serverOptions(layout, raftKvSystem, 'n1')).toThrow(
      /does not contain the disk of n1.* could lose acknowledged writes/,
    )
    expect(serverOptions(layout, raftKvSystem, 'n2').self).toBe('n2')
  })

  test('rejects duplicate addresses, name clashes and mixed address families', () => {
    const layout = layoutOf(temporaryFolder())
    const at = { host: '127.0.0.1', port: 7101 }
    expect(() => setUp(layout, raftKvSystem, { addresses: { n1: at, n2: at }, clients: 0 })).toThrow(
      "n1 and n2 can't both be at 127.0.0.1:7101: give each its own port.",
    )
    expect(() => setUp(layout, raftKvSystem, { addresses: { c1: at }, clients: 1 })).toThrow(/^c1 is a client's name/)
    expect(() => setUp(layout, raftKvSystem, { addresses: { params: at }, clients: 1 })).toThrow(
      /^params\.json is reserved for the parameters/,
    )
    const six = { host: '::1', port: 7101 }
    for (const host of ['127.0.0.1', 'node.example']) {
      const mixed = { n1: { host, port: 7101 }, n2: six }
      expect(() => setUp(layout, raftKvSystem, { addresses: mixed, clients: 0 })).toThrow(
        /^n1 is at .* and n2 at the IPv6 address \[::1\]:7101, so they cannot reach each other/,
      )
    }
    expect(existsSync(layout.configuration)).toBe(false)
  })
})

test('petrel setup says what it wrote, and what to do next', async () => {
  const folder = temporaryFolder({ places: 'n1 [::1]:7000\nn2 [::1]:7001\n' })
  const args = ['setup', 'raft-kv', '--directory', 'kv', '--addresses', 'places', '--clients', '1']
  expect(petrelJson(folder, args)).toEqual({
    schema: 1,
    command: 'setup',
    directory: join(folder, 'kv'),
    servers: { n1: '[::1]:7000', n2: '[::1]:7001' },
    clients: ['c1'],
    withoutDisk: [],
  })
  const again = await petrelInProcess(folder, args)
  expect(again).toMatchObject({ status: 64, stderr: expect.stringContaining('is already set up') })
  expect((await petrelInProcess(folder, [...args, '--force'])).stdout).toContain(
    `Next: petrel up raft-kv --directory ${folder}/kv`,
  )
})

describe('a configuration error names the file and location:', () => {
  test.each([
    ['n1.json', '"node"', 'node', /n1\.json, line 3: invalid JSON/],
    ['n1.json', '127.0.0.1:7101', '127.0.0.1', /n1\.json: "listen\.0": "127\.0\.0\.1" is not a valid address. Use/],
    ['n1.json', '"n1": "', '"n9": "', /n1\.json: "servers": the list must include this server/],
    ['n1.json', '"node": "n1"', '"node": "n2"', /n1\.json is the configuration of n2: its "node" must be n1/],
    ['n1.json', '"system": "raft-kv"', '"system": "dht-kv"', /n1\.json belongs to the system dht-kv, not raft-kv/],
    ['params.json', '"75ms"', '"75"', /params\.json: "HEARTBEAT_TIMEOUT": .* with its unit, such as 500ms/],
    ['params.json', '"75ms"', '"300ms"', /params\.json: "HEARTBEAT_TIMEOUT": must be at most half/],
    ['params.json', 'SERVER_TIMEOUT', 'SERVER_TIMEOT', /params\.json: "SERVER_TIMEOUT"/],
  ])('%s with %s replaced by %s', (file, from, to, expectedError) => {
    const layout = fresh()
    edit(join(layout.configuration, file), from, to)
    expect(() => serverOptions(layout, raftKvSystem, 'n1')).toThrow(expectedError)
  })

  test('a file over 1 MiB', () => {
    const layout = fresh()
    const length = readFileSync(layout.parametersFile).length
    appendFileSync(layout.parametersFile, ' '.repeat(1024 * 1024 - length))
    expect(serverOptions(layout, raftKvSystem, 'n1')).toBeDefined()
    appendFileSync(layout.parametersFile, ' ')
    expect(() => serverOptions(layout, raftKvSystem, 'n1')).toThrow(/params\.json is longer than 1 MiB, the limit/)
    expect(() => readAddresses(layout.parametersFile)).toThrow(/params\.json is longer than 1 MiB, the limit/)
  })

  test('a missing file or unknown server', () => {
    const layout = fresh()
    expect(() => serverOptions(layout, raftKvSystem, '../n1')).toThrow(/^There is no server \.\.\/n1 in /)
    rmSync(layout.parametersFile)
    expect(() => serverOptions(layout, raftKvSystem, 'n1')).toThrow(
      /params\.json is missing\. Run petrel setup raft-kv/,
    )
    const elsewhere = layoutOf(temporaryFolder())
    expect(() => serverOptions(elsewhere, raftKvSystem, 'n1')).toThrow(/is not set up: run petrel setup raft-kv/)
  })
})

describe('addresses', () => {
  test('are assigned round-robin across IPv4 and IPv6 hosts', async () => {
    expect(await planAddresses({ servers: 3, hosts: ['10.0.0.1', 'fe80::1'], basePort: 9000 })).toEqual({
      n1: { host: '10.0.0.1', port: 9000 },
      n2: { host: 'fe80::1', port: 9000 },
      n3: { host: '10.0.0.1', port: 9001 },
    })
    await expect(planAddresses({ servers: 3, hosts: ['::1'], basePort: 65_534 })).rejects.toThrow(
      /too high for 3 consecutive ports/,
    )
  })

  test('can be read from a file, with errors for invalid lines', () => {
    const folder = temporaryFolder({
      good: '# three hosts\nn1 10.0.0.1:7001\n\nn2 [::1]:7002  # here\nother_3 node.example:7003\n',
      twice: 'n1 10.0.0.1:7001\nn1 10.0.0.1:7002\n',
      wrong: 'n1 10.0.0.1\n',
      alone: 'n1\n',
      empty: '# nothing\n',
    })
    expect(readAddresses(join(folder, 'good'))).toEqual({
      n1: { host: '10.0.0.1', port: 7001 },
      n2: { host: '::1', port: 7002 },
      other_3: { host: 'node.example', port: 7003 },
    })
    expect(() => readAddresses(join(folder, 'twice'))).toThrow(/twice, line 2: n1 is listed twice\.$/)
    expect(() => readAddresses(join(folder, 'wrong'))).toThrow(/wrong, line 1: "10\.0\.0\.1" is not a valid address/)
    expect(() => readAddresses(join(folder, 'alone'))).toThrow(/alone, line 1: expected a name and an address/)
    expect(() => readAddresses(join(folder, 'empty'))).toThrow(/lists no servers/)
    expect(() => readAddresses(join(folder, 'none'))).toThrow(/can't be read/)
  })
})

test('the next steps name the hosts and ports that were set up', async () => {
  const folder = temporaryFolder({ hosts: 'n1 a.example:7000\nn2 b.example:7000\n', ring: 'n1 127.0.0.1:7555\n' })
  const spread = await petrelInProcess(folder, ['setup', 'raft-kv', '--addresses', 'hosts'])
  expect(spread.stdout).toContain('Next: copy this directory to each host, and run petrel node raft-kv')
  await petrelInProcess(folder, ['setup', 'dht-kv', '--addresses', 'ring'])
  expect((await petrelInProcess(folder, ['client', 'dht-kv', 'read'])).stderr).toContain('http://127.0.0.1:7555')
})
