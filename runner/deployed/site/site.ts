/** The hosts of one deployed run: what is installed on them, what they run, and how it has ended. */
import { DEPLOYED_MOMENTS } from '../../../explore/plan/deployed/moments.ts'
import { stdinOf } from '../../../nodejs/builtins/children/launch.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import type { AnyMachine, NodeId } from '../../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../../sim/node/node.ts'
import type { World } from '../../../sim/world.ts'
import { type Breach, type Exit, FINAL_CODES, judgeCommandExit, judgeNodeExit } from './exits.ts'
import { type Files, readFiles } from './files.ts'
import { lastMessageIn, petrelProgram, type ProgramOptions } from './programs.ts'

/** One use of the `petrel` command. */
export interface Job {
  readonly words: readonly string[]
  /** A node is restarted by its supervisor, and a command runs once. */
  readonly kind: 'node' | 'command'
  readonly input?: string | undefined
  /** Says whether an exit is right, although it would usually be a failure. */
  readonly excuses?: ((exit: Exit) => boolean) | undefined
}

interface Host {
  files: Files
  job?: Job | undefined
  /** Where the output of its latest process begins. */
  firstLine: number
}

/** This lets a fault begin before a process makes its first call. */
const LAUNCH_MS = 0.01
/** No plan has faults with these ids. */
const FIRST_OWN_FAULT = 2_000_000

export class Site {
  private readonly hosts = new Map<NodeId, Host>()
  private readonly options: Omit<ProgramOptions, 'files'>
  private attached: World | undefined

  constructor(options: Omit<ProgramOptions, 'files'>) {
    this.options = options
  }

  get world(): World {
    return this.attached!
  }

  /** Call it before the first event. The hosts stay off until they get a job. */
  attach(world: World, hosts: readonly NodeId[]): void {
    this.attached = world
    for (const id of hosts) world.node(id).ended = true
  }

  /** Gives a host that has never run its files. They are durable. */
  install(id: NodeId, files: Files): void {
    this.hostOf(id).files = files
  }

  filesOf(id: NodeId): Files {
    return readFiles(this.world.node(id), this.hostOf(id).files)
  }

  /** Undefined if the host has no such file. */
  readText(id: NodeId, path: string): string | undefined {
    const node = this.world.node(id)
    const bytes = node.disk.seeded?.has(path)
      ? node.readBytes(path)
      : (node.readBytes(path) ?? this.hostOf(id).files.get(path))
    return bytes && Buffer.from(bytes).toString()
  }

  /** The options for a further process on the disk of a host. */
  optionsOn(id: NodeId): ProgramOptions {
    return { ...this.options, host: id, files: this.hostOf(id).files }
  }

  start(id: NodeId, job: Job): void {
    const node = this.world.node(id)
    Object.assign(this.hostOf(id), { job, firstLine: node.output.length })
    node.ended = false
    if (job.kind === 'command') this.announce(id, DEPLOYED_MOMENTS.command)
    this.world.processes.startIn(node, LAUNCH_MS, { cause: node.incarnation, disk: 'kept' })
  }

  /** Turns a host off for good. Nothing that it does from now on is judged. */
  retire(id: NodeId): void {
    const { world } = this
    const { index } = world.node(id)
    const atUs = world.nowUs + 1
    this.hostOf(id).job = undefined
    world.queue.pushFault(atUs, {
      kind: 'kill',
      node: id,
      atMs: atUs / 1000,
      forGood: true,
      id: FIRST_OWN_FAULT + index,
    })
  }

  /** Lets a node end as it likes, because the operator is removing it. */
  release(id: NodeId): void {
    const host = this.hostOf(id)
    if (host.job !== undefined) host.job = { ...host.job, excuses: () => true }
  }

  hasEnded(id: NodeId): boolean {
    const { ended, up } = this.world.node(id)
    return ended && !up
  }

  /** Undefined if the process was killed, or was told to stop. */
  exitCodeOf(id: NodeId): number | undefined {
    return this.world.node(id).exitCode
  }

  /** What the latest process of a host has printed. */
  outputOf(id: NodeId): readonly string[] {
    return this.world.node(id).output.slice(this.hostOf(id).firstLine)
  }

  /** Lets the faults strike that wait for this moment. */
  announce(id: NodeId, moment: string): void {
    this.world.faultDriver.noted(this.world.node(id), moment)
  }

  report(id: NodeId, { property, shape, summary }: Breach): void {
    const crash = { place: undefined, shape, because: [] }
    this.world.finding(property, summary, this.world.node(id), undefined, crash)
  }

  /** Creates the process of a host, at each of its starts. */
  machineOf(id: NodeId): AnyMachine {
    const host = this.hostOf(id)
    const { job = { kind: 'command', words: [] } } = host
    const options = { ...this.optionsOn(id), finalExitCodes: job.kind === 'node' ? FINAL_CODES : [] }
    return petrelProgram(job.words, options, (program) => this.started(this.world.node(id), job, program))
  }

  private started(node: SimulatedNode, job: Job, program: Program): void {
    this.hostOf(node.id).firstLine = node.output.length
    // However a command ends, it is not started again.
    node.ended = job.kind === 'command'
    if (job.input !== undefined) {
      const stdin = stdinOf(program.family.members[0]!)
      stdin.open()
      stdin.push(Buffer.from(job.input))
      stdin.push(null)
    }
    program.process.on('exit', (code: number) => this.exited(node, code))
    if (job.kind === 'node') this.announce(node.id, DEPLOYED_MOMENTS.start)
  }

  private exited(node: SimulatedNode, code: number): void {
    const { job } = this.hostOf(node.id)
    const exit: Exit = {
      code,
      message: lastMessageIn(this.outputOf(node.id)),
      isUnexpected: this.outputOf(node.id).some((line) => line.startsWith('This is a bug in Petrel')),
      hasHadSigterm: node.deploy !== undefined,
      hasHadDiskFault: this.hasHadDiskFault(node.id),
    }
    if (job === undefined || job.excuses?.(exit) === true) return
    const breach = job.kind === 'node' ? judgeNodeExit(exit) : judgeCommandExit(exit)
    if (breach !== undefined) this.report(node.id, breach)
  }

  hasHadDiskFault(id: NodeId): boolean {
    return this.listFaultsOn(id).some(({ kind }) => kind === 'disk-error' || kind === 'disk-full')
  }

  /** The faults that have begun on a host so far. */
  listFaultsOn(id: NodeId): readonly Fault[] {
    const { faultDriver, nowMs } = this.world
    const timed = [...faultDriver.plan.filter(({ when }) => when === undefined), ...faultDriver.cameAbout]
    return timed.filter((fault) => 'node' in fault && fault.node === id && fault.atMs <= nowMs)
  }

  private hostOf(id: NodeId): Host {
    return this.hosts.getOrInsert(id, { files: new Map(), firstLine: 0 })
  }
}
