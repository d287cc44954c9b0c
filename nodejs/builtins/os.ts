import real from 'node:os'
import type { Program } from '../host/program.ts'
import { simulated } from './refused.ts'
import type { Addresses } from './sockets/addresses.ts'

const GIBIBYTE = 1_073_741_824
const LOOPBACK = {
  address: '127.0.0.1',
  netmask: '255.0.0.0',
  family: 'IPv4',
  mac: '00:00:00:00:00:00',
  internal: true,
  cidr: '127.0.0.1/8',
}

/** `node:os` with fixed values for a small server, independent of the host. */
export function osOf(program: Program, addresses: Addresses): object {
  const { self } = program.ctx
  return simulated('os', real, {
    EOL: '\n',
    arch: () => 'x64',
    availableParallelism: () => 1,
    cpus: () => [{ model: 'simulated', speed: 2000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
    endianness: () => 'LE',
    freemem: () => 4 * GIBIBYTE,
    homedir: () => '/root',
    hostname: () => self,
    loadavg: () => [0, 0, 0],
    networkInterfaces: () => {
      const address = addresses.addressOf(self)
      const details = { netmask: '255.255.255.0', family: 'IPv4', mac: '02:00:00:00:00:01', internal: false }
      return { lo: [{ ...LOOPBACK }], eth0: [{ address, ...details, cidr: `${address}/24` }] }
    },
    machine: () => 'x86_64',
    devNull: '/dev/null',
    setPriority: () => {},
    getPriority: () => 0,
    platform: () => 'linux',
    release: () => '6.1.0',
    tmpdir: () => '/tmp',
    totalmem: () => 8 * GIBIBYTE,
    type: () => 'Linux',
    uptime: () => program.ctx.now / 1000,
    userInfo: () => ({ uid: 0, gid: 0, username: 'root', homedir: '/root', shell: '/bin/sh' }),
    version: () => 'simulated',
  })
}
