/** The real connection of one client. */
import { textOf } from '../../../../sim/protocols/decoder.ts'
import { MysqlFields } from '../../../../sim/protocols/mysql-values.ts'
import { CAPABILITIES, mysqlDecoder, type MysqlResponse, OK } from '../../../../sim/protocols/mysql.ts'
import type { ServerAddress } from '../../definition.ts'
import type { RelayClient } from '../../relay.ts'
import { bytesOf, NO_BYTES, Wire } from '../../relaying/wire.ts'
import { packetOf } from '../codec.ts'
import { threadIdOf } from './login.ts'
import { COM, type Packet, packetDecoder } from './messages.ts'

export interface Answer {
  readonly bytes: Buffer
  /** Undefined if the server waits for the client, or has closed the connection. */
  readonly response?: MysqlResponse | undefined
}

/** An OK follows it at once. */
const FAST_AUTH_SUCCESS = Buffer.of(1, 3)
const FILE_REQUEST = 0xfb
/** The bytes of a greeting between its version and the upper half of its capabilities. */
const BEFORE_UPPER_CAPABILITIES = 18

export class MysqlSession {
  readonly wire: Wire<Packet>
  threadId = 0
  /** Those that both sides have, among the upper 16. */
  capabilities = 0
  isInTransaction = false
  /** Set while the server works on a command. */
  busySinceMs: number | undefined
  /** What the client's next packet is. */
  expects: 'login' | 'proof' | 'command' | 'file' = 'login'
  private readonly decoder = mysqlDecoder()

  constructor(server: ServerAddress, client: RelayClient) {
    this.wire = new Wire(server, packetDecoder(), client)
  }

  /** Whether a request that it has sent can still take effect. */
  get isBusy(): boolean {
    return !this.wire.isClosed && (this.isInTransaction || this.busySinceMs !== undefined)
  }

  async greeting(): Promise<Buffer> {
    const bytes = bytesOf(await this.wire.exchange(NO_BYTES, () => true))
    const fields = new MysqlFields(bytes.subarray(4))
    fields.string()
    fields.bytes(BEFORE_UPPER_CAPABILITIES)
    this.capabilities = fields.integer(2) << 16
    this.threadId = threadIdOf(bytes)
    this.decoder.push('server', bytes)
    return bytes
  }

  async exchange(body: Uint8Array, sequence = 0): Promise<Answer> {
    const packet = packetOf(sequence, body)
    if (this.expects !== 'file') this.decoder.push('client', packet)
    let response: MysqlResponse | undefined
    let startsResult = body[0] === COM.query || this.expects === 'file'
    this.busySinceMs = performance.now()
    const frames = await this.wire.exchange(packet, (frame) => {
      response = this.decoder.push('server', frame.bytes)[0]?.response
      if (response !== undefined || this.decoder.isBroken) return true
      if (this.expects === 'proof') return !FAST_AUTH_SUCCESS.equals(frame.body)
      const asksForFile = startsResult && frame.body[0] === FILE_REQUEST
      if (asksForFile) this.expects = 'file'
      startsResult &&= frame.body[0] === OK
      return asksForFile
    })
    this.busySinceMs = undefined
    if (response !== undefined) this.expects = 'command'
    this.isInTransaction = response?.inTransaction ?? this.isInTransaction
    return { bytes: bytesOf(frames), response }
  }

  /** Runs a statement of Petrel's own, which must succeed. Returns the first value of its result. */
  async run(sql: string): Promise<string> {
    // The number of attributes, and of their sets.
    const attributes = this.capabilities & CAPABILITIES.queryAttributes ? [0, 1] : []
    const { response } = await this.exchange(Buffer.concat([Buffer.of(COM.query, ...attributes), Buffer.from(sql)]))
    if (response?.results[0] === undefined) throw new Error(response?.error?.message ?? 'MySQL closed the connection.')
    return textOf(new MysqlFields(response.results[0].rows[0] ?? NO_BYTES).value())
  }
}
