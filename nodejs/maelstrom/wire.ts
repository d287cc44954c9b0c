import type { AnyMachine, NodeId, Tagged } from '../../sim/machine/machine.ts'
import { COORDINATOR, type MaelstromNode, setUpError } from '../../scenarios/maelstrom/maelstrom.ts'
import type { StandardInput } from '../builtins/process/standard-streams.ts'
import type { Program } from '../host/program.ts'
import type { ProgramSpec } from '../host/program-spec.ts'
import { machineOf } from '../machine.ts'
import { GoProcess } from './go-process.ts'
import { formatLine, type Line, parseLine } from './lines.ts'
import { inspectProgram, otherRuntimeError } from './program-kind.ts'

/** The message type used for a body without `type`, which Maelstrom allows between nodes. */
const WITHOUT_TYPE = 'a message'
const INIT_TIMEOUT_MS = 10_000
const SET_UP_TIMEOUT_MS = 5000
/** How long a line takes from one process to the next. */
const PIPE_MS = 1
const CLIENT = /^c\d+$/

/** A Maelstrom node that runs a Node.js program or a Go WebAssembly build. */
export function maelstromProgram(spec: ProgramSpec, node: MaelstromNode): AnyMachine {
  const { go } = inspectProgram(spec.file)
  return machineOf(spec, (load, program) => {
    new Wire(program, node).begin()
    return go === undefined ? load() : new GoProcess(program, go).run()
  })
}

/** Connects a program's standard input and output to the simulated network. Each line is a message. */
class Wire {
  private readonly program: Program
  private readonly node: MaelstromNode
  /** The set-up requests that have no response yet. */
  private readonly setUp: Tagged[]
  /** Client requests that arrived during the set-up, which is repeated after a restart. */
  private readonly held: (readonly [NodeId, Tagged])[] = []
  /** Set while a set-up request is pending. */
  private cancelTimeout: (() => void) | undefined
  private asked = 0
  private received = 0
  /** Output since the last newline. */
  private partialLine = ''

  constructor(program: Program, node: MaelstromNode) {
    this.program = program
    this.node = node
    this.setUp = [{ type: 'init', node_id: node.id, node_ids: node.nodes } as Tagged, ...node.setUp]
  }

  begin(): void {
    const { program } = this
    this.input.open()
    program.onOutput = (text) => this.onOutput(text)
    program.onDatagram = (from, message) => this.onMessage(from, message)
    // An exception that nobody handles also emits `exit`, and the program then reports the exception itself.
    let isCrashing = false
    program.process.on('uncaughtExceptionMonitor', (error: unknown) => {
      isCrashing = program.onUncaught === undefined && program.process.listenerCount('uncaughtException') === 0
      const unsupported = otherRuntimeError(program.spec.file, error)
      if (unsupported !== undefined) program.fail(unsupported)
    })
    program.process.on('exit', (code: number) => {
      if (!isCrashing) this.fail(`the program ended with exit code ${code}, but a Maelstrom node must keep running`)
    })
    this.sendSetUpRequest()
  }

  private get input(): StandardInput {
    return (this.program.process as unknown as { readonly stdin: StandardInput }).stdin
  }

  private fail(message: string): void {
    this.program.fail(new Error(message))
  }

  private sendSetUpRequest(): void {
    const [body] = this.setUp
    if (body === undefined || this.cancelTimeout !== undefined) return
    const timeoutMs = body.type === 'init' ? INIT_TIMEOUT_MS : SET_UP_TIMEOUT_MS
    this.cancelTimeout = this.program.wake(() => {
      const hint =
        this.partialLine === '' ? `Send "${body.type}_ok" with "in_reply_to"` : 'End each message with a newline'
      this.fail(`the program has not answered "${body.type}" within ${timeoutMs} ms. ${hint}`)
    }, timeoutMs)
    this.deliver(COORDINATOR, { ...body, msg_id: ++this.asked } as Tagged)
  }

  private deliver(from: NodeId, message: Tagged & { readonly $src?: NodeId; readonly body?: Line['body'] }): void {
    const { $src: src = from, ...rest } = message
    const body = message.type === WITHOUT_TYPE ? message.body! : rest
    const { id: dest, nodes } = this.node
    this.input.push(formatLine({ id: this.received++ * nodes.length + nodes.indexOf(dest), src, dest, body }))
  }

  private onMessage(from: NodeId, message: Tagged): void {
    if (from === COORDINATOR) this.sendSetUpRequest()
    else if (this.setUp.length > 0 && CLIENT.test(from)) this.held.push([from, message])
    else this.deliver(from, message)
  }

  private onOutput(text: string): void {
    const lines = (this.partialLine + text).split('\n')
    this.partialLine = lines.pop()!
    for (const line of lines) if (!this.program.hasEnded) this.send(line)
  }

  private send(text: string): void {
    const line = parseLine(text)
    if (typeof line === 'string') return this.fail(line)
    const { src, dest, body } = line
    const { id, nodes, onSend } = this.node
    if (src !== id && !nodes.includes(src) && !CLIENT.test(src))
      return this.fail(`the program sent a message from "${src}", but "src" must be its own name, "${id}"`)
    if (dest === COORDINATOR) return this.onSetUpResponse(body)
    // Wrap a body without a type, keeping `in_reply_to` so that the client can match the reply and report the mistake.
    const message =
      typeof body['type'] === 'string' ? body : { type: WITHOUT_TYPE, body, in_reply_to: body['in_reply_to'] }
    const isForwarded = src !== id && !CLIENT.test(dest)
    onSend?.(dest, String(message['type']))
    this.program.ctx.send(dest, (isForwarded ? { ...message, $src: src } : message) as unknown as Tagged)
  }

  private onSetUpResponse(body: Line['body']): void {
    if (this.cancelTimeout === undefined || body['in_reply_to'] !== this.asked) return
    const { type } = this.setUp.shift()!
    const error = setUpError(type, body)
    if (error !== undefined) return this.fail(`the program answered "${type}" with ${JSON.stringify(body)}: ${error}`)
    this.cancelTimeout()
    this.cancelTimeout = undefined
    // The program may still be handling the request that it has just answered, so further input waits.
    if (this.node.isCoordinated === true) this.program.ctx.send(COORDINATOR, { type: `${type}_ok` })
    else this.program.wake(() => this.sendSetUpRequest(), PIPE_MS)
    for (const [from, message] of this.held.splice(0)) this.program.wake(() => this.onMessage(from, message), PIPE_MS)
  }
}
