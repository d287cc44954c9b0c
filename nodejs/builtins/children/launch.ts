import { posix } from 'node:path'
import { Readable, Writable } from 'node:stream'
import { refusal } from '../../host/errors.ts'
import type { Ending } from '../../host/family.ts'
import type { Member, Program } from '../../host/program.ts'
import { preloadsIn } from '../../helpers/command-line.ts'
import { posixPathOf } from '../../modules/file-urls.ts'
import type { StandardInput } from '../process/standard-streams.ts'

/** What a child process or a thread runs. */
export interface Launch {
  /** A path as the parent sees it, or a URL. */
  readonly script?: string | undefined
  /** Takes the place of `script`. */
  readonly source?: string | undefined
  readonly arguments: readonly string[]
  readonly execArgv?: readonly string[] | undefined
  readonly env?: Readonly<Record<string, unknown>> | undefined
  readonly cwd?: string | URL | undefined
}

const START_MS = 20
/** Each has a realm, so a program that forks without end would exhaust the host's memory. */
const MAX_MEMBERS = 100

/** Creates a child that has not run yet. */
export function createChild(parent: Program, launch: Launch, onEnd: (ending: Ending) => void): Member {
  const { family, place, spec } = parent
  if (family.members.length >= MAX_MEMBERS)
    throw refusal(`more than ${MAX_MEMBERS} processes and threads on one node`, 'Use a smaller pool in tests.')
  const cwd = posix.resolve(parent.cwd, pathOf(launch.cwd ?? '.'))
  const isModule = launch.execArgv?.includes('--input-type=module') || /^\s*import[\s{]/m.test(launch.source ?? '')
  const { script = isModule ? '[eval].mjs' : '[eval].cjs', execArgv } = launch
  const { finder } = family.members.find(({ program }) => program === parent)!.loader
  const specifier = script.startsWith('data:') ? script : posix.resolve(cwd, pathOf(script))
  const found = finder.tryFind(spec.file, specifier, false)
  const file = found ?? place.real(specifier)
  const variables = Object.entries(launch.env ?? parent.process.env).filter(([, value]) => value !== undefined)
  const environment = Object.fromEntries(variables.map(([name, value]) => [name, String(value)]))
  const preload = execArgv === undefined ? spec.preload : preloadsIn(execArgv)
  const child = family.addChild(
    parent,
    { ...spec, file, cwd, environment, preload, arguments: launch.arguments },
    onEnd,
  )
  // Requiring a script that is missing gives Node's error.
  const missing = `module.require(${JSON.stringify(specifier)} + '/')`
  const source = launch.source ?? (found === undefined ? missing : finder.sourceOf(found))
  if (source !== undefined) child.loader.finder.define(file, source)
  const own = Object.assign(child.program.process, { ppid: parent.process.pid, execArgv: [...(execArgv ?? [])] })
  while (family.members.some(({ program }) => program.process !== own && program.process.pid === own.pid)) own.pid++
  if (launch.source !== undefined) (own as unknown as NodeJS.Process).argv.splice(1, 1)
  child.program.pipes.push(...parent.pipes)
  return child
}

/** Whatever the parent sends from now on arrives after the child has started. `prepare` runs in the child's turn. */
export function startChild({ program, run }: Member, prepare?: () => void): void {
  const start = (): void => {
    prepare?.()
    run()
  }
  program.family.post(
    program.parent!,
    program,
    `the start of ${program.place.seen(program.spec.file)}`,
    start,
    START_MS,
  )
}

/** Calls back in a later turn of the child's parent. */
export function tellParent({ program }: Member, name: string, task: () => void): void {
  program.family.post(program, program.parent!, name, task)
}

/** The parent's end of a child's standard output or error. */
export function outputOf(child: Member | undefined, descriptor: number): Readable {
  const stream = new Readable({ read(): void {} })
  if (child)
    child.program.pipes[descriptor] = (bytes) => tellParent(child, 'output of a child', () => stream.push(bytes))
  return stream
}

/** The parent's end of a child's standard input. */
export function inputOf(child: Member | undefined): Writable {
  const send = (bytes: Buffer | null, done: () => void): void => {
    if (bytes !== null) child?.program.input.push(bytes)
    child?.program.family.post(child.program.parent!, child.program, 'input of a child', () =>
      stdinOf(child).push(bytes),
    )
    done()
  }
  if (child) stdinOf(child).open()
  return new Writable({
    write: (bytes, _encoding, done) => send(Buffer.from(bytes), done),
    final: (done) => send(null, done),
  })
}

export function stdinOf({ program }: Member): StandardInput {
  return Reflect.get(program.process, 'stdin') as StandardInput
}

function pathOf(given: string | URL): string {
  return String(given).startsWith('file:') ? posixPathOf(given) : String(given)
}
