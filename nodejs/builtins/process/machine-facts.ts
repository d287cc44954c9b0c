import real from 'node:process'
import { bindingOf } from '../../host/guards.ts'
import { adopt } from '../../host/realm/adopt.ts'
import { refused, simulated } from '../refused.ts'

const GIBIBYTE = 1_073_741_824
const MEMORY = {
  rss: 50_000_000,
  heapTotal: 30_000_000,
  heapUsed: 20_000_000,
  external: 1_000_000,
  arrayBuffers: 10_000,
}
const RESOURCES = [
  'systemCPUTime',
  'sharedMemorySize',
  'unsharedDataSize',
  'unsharedStackSize',
  'minorPageFault',
  'majorPageFault',
  'swappedOut',
  'fsRead',
  'fsWrite',
  'ipcSent',
  'ipcReceived',
  'signalsCount',
  'voluntaryContextSwitches',
  'involuntaryContextSwitches',
]
/** Programs run as root, so these calls always succeed. */
const IDENTITIES = ['setuid', 'seteuid', 'setgid', 'setegid', 'setgroups', 'initgroups']

/** The members of `process` that describe Node, the hardware and the user. Hardware and user are fixed values. */
export function machineFacts(now: () => number): object {
  const cpuTime = (): number => Math.round(now() * 100)
  return {
    title: 'node',
    argv0: 'node',
    execArgv: [],
    execPath: '/usr/local/bin/node',
    platform: 'linux',
    arch: 'x64',
    version: real.version,
    versions: { ...real.versions },
    release: { ...real.release },
    features: real.features,
    config: real.config,
    allowedNodeEnvironmentFlags: real.allowedNodeEnvironmentFlags,
    _getActiveHandles: () => [],
    _getActiveRequests: () => [],
    ref: (handle?: { ref?(): void }) => handle?.ref?.(),
    unref: (handle?: { unref?(): void }) => handle?.unref?.(),
    threadCpuUsage: () => adopt({ user: cpuTime(), system: 0 }),
    moduleLoadList: [],
    debugPort: 9229,
    sourceMapsEnabled: false,
    setSourceMapsEnabled: () => {},
    getuid: () => 0,
    geteuid: () => 0,
    getgid: () => 0,
    getegid: () => 0,
    getgroups: () => [0],
    ...Object.fromEntries(IDENTITIES.map((name) => [name, () => {}])),
    memoryUsage: Object.assign(() => adopt({ ...MEMORY }), { rss: () => MEMORY.rss }),
    availableMemory: () => 4 * GIBIBYTE,
    constrainedMemory: () => 8 * GIBIBYTE,
    cpuUsage: (since?: NodeJS.CpuUsage) => {
      // Node validates the argument.
      if (since !== undefined) real.cpuUsage(since)
      return adopt({ user: cpuTime() - (since?.user ?? 0), system: 0 })
    },
    resourceUsage: () => ({
      userCPUTime: cpuTime(),
      maxRSS: MEMORY.rss / 1000,
      ...Object.fromEntries(RESOURCES.map((name) => [name, 0])),
    }),
    // Packages read the report to detect the C library.
    report: {
      getReport: () =>
        adopt({
          header: {
            nodejsVersion: real.version,
            platform: 'linux',
            arch: 'x64',
            osName: 'Linux',
            glibcVersionRuntime: '2.36',
          },
          libuv: [],
          workers: [],
          sharedObjects: [],
        }),
      writeReport: refused('process.report.writeReport', 'Use petrel replay to inspect a run.'),
    },
    // Some packages inspect bindings while they load.
    binding: (name: string) =>
      simulated(`process.binding('${name}')`, bindingOf(name), name === 'util' || name === 'uv' ? bindingOf(name) : {}),
  }
}
