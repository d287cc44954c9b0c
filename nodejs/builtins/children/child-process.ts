import real, { type ForkOptions, type SpawnSyncOptions } from 'node:child_process'
import { promisify } from 'node:util'
import { checkType } from '../../host/arguments.ts'
import { codedError } from '../../host/errors.ts'
import type { Member, Program } from '../../host/program.ts'
import { adopt } from '../../host/realm/adopt.ts'
import { simulated } from '../refused.ts'
import type { Network } from '../sockets/network.ts'
import { ChildProcess, type Invocation, spawnSync } from './spawn.ts'

type Options = SpawnSyncOptions & ForkOptions
type Done = (error: Error | null, stdout: unknown, stderr: unknown) => void

const MAX_BUFFER_BYTES = 1_048_576

/** `node:child_process`. Children are simulated programs on the same node. No real executable ever runs. */
export function childProcessOf(network: Network): object {
  const { program } = network
  const buffered = (shell: boolean): unknown => {
    const call = (...items: unknown[]): ChildProcess =>
      execFile(network, invocationOf(items, shell), items.find((item) => typeof item === 'function') as Done)
    const promised = (...items: unknown[]): Promise<unknown> => {
      let child: unknown
      const promise = new Promise((resolve, reject) => {
        const done: Done = (error, stdout, stderr) =>
          error ? reject(Object.assign(error, { stdout, stderr })) : resolve(adopt({ stdout, stderr }))
        child = call(...items, done)
      })
      return Object.assign(promise, { child })
    }
    return Object.assign(call, { [promisify.custom]: promised })
  }
  return simulated('child_process', real, {
    // Packages patch the prototype, which must not outlive the program.
    ChildProcess: class extends ChildProcess {
      static override [Symbol.hasInstance] = (value: unknown): boolean => value instanceof ChildProcess
    },
    spawn: (...items: unknown[]) => new ChildProcess(network, invocationOf(items)),
    fork: (script: unknown, ...items: unknown[]) => fork(network, invocationOf([String(script), ...items])),
    exec: buffered(true),
    execFile: buffered(false),
    spawnSync: (...items: unknown[]) => adopt(spawnSync(program, invocationOf(items))),
    execSync: (...items: unknown[]) => execFileSync(program, invocationOf(items, true)),
    execFileSync: (...items: unknown[]) => execFileSync(program, invocationOf(items)),
  })
}

export function fork(
  network: Network,
  [script, items, options]: Invocation<ForkOptions>,
  prepare?: (child: Member) => void,
): ChildProcess {
  const inherited = network.program.spec.preload.map((name) => `--import=${name}`)
  const { stdio: mode = options.silent ? 'pipe' : 'inherit', execArgv = inherited } = options
  const stdio: Options['stdio'] = typeof mode === 'string' ? [mode, mode, mode, 'ipc'] : mode
  const all = [...execArgv, script, ...items]
  return new ChildProcess(network, ['/usr/local/bin/node', all, { ...options, stdio, shell: false }], prepare)
}

function invocationOf([file, ...more]: readonly unknown[], shell = false): Invocation<Options> {
  checkType(file, 'file', 'string')
  const options = more.find((item) => typeof item === 'object' && item !== null && !Array.isArray(item)) as Options
  return [file as string, Array.isArray(more[0]) ? more[0].map(String) : [], { ...options, ...(shell && { shell }) }]
}

function execFile(network: Network, [file, items, options]: Invocation<Options>, done?: Done): ChildProcess {
  const { encoding = 'utf8', maxBuffer = MAX_BUFFER_BYTES } = options
  const child = new ChildProcess(network, [file, items, { ...options, stdio: 'pipe' }])
  const isText = encoding !== null && Buffer.isEncoding(encoding)
  let error: Error | undefined
  const readers = (['stdout', 'stderr'] as const).map((name) => {
    const parts: Buffer[] = []
    let bytes = 0
    if (isText) child[name]!.setEncoding(encoding)
    child[name]!.on('data', (part) => {
      parts.push(Buffer.from(part, isText ? encoding : undefined))
      if ((bytes += parts.at(-1)!.length) <= maxBuffer) return
      error ??= codedError('ERR_CHILD_PROCESS_STDIO_MAXBUFFER', `${name} maxBuffer length exceeded`, RangeError)
      child.kill(options.killSignal)
    })
    return () => Buffer.concat(parts).subarray(0, maxBuffer)
  })
  child.on('error', (failure) => (error ??= failure))
  return child.on('close', (code, signal) => {
    const [stdout, stderr] = readers.map((read) => (isText ? read().toString(encoding) : read()))
    const cmd = [file, ...items].join(' ')
    if (code !== 0)
      error ??= Object.assign(new Error(`Command failed: ${cmd}\n${stderr}`), { code, killed: child.killed, signal })
    done?.(error ? Object.assign(error, { cmd }) : null, stdout, stderr)
  })
}

function execFileSync(program: Program, [file, items, options]: Invocation<Options>): unknown {
  const result = spawnSync(program, [file, items, options])
  const { error, status, stdout, stderr } = result
  if (!options.stdio && stderr?.length) (program.process as unknown as NodeJS.Process).stderr.write(stderr)
  if (status === 0) return stdout
  const message = `Command failed: ${[file, ...items].join(' ')}${stderr?.length ? `\n${stderr}` : ''}`
  throw Object.assign(error ?? new Error(message), result)
}
