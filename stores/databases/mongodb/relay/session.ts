/** The real connection of one client. Petrel's own commands go between the client's, and so need no password. */
import { mongodbDecoder, type MongodbMessage } from '../../../../sim/protocols/mongodb.ts'
import type { ServerAddress } from '../../definition.ts'
import type { RelayClient } from '../../relay.ts'
import { Turns } from '../../relaying/turns.ts'
import { type Frame, Wire } from '../../relaying/wire.ts'
import { mongodbCodec } from '../codec.ts'

export class MongodbSession {
  readonly wire: Wire<MongodbMessage>
  readonly turns = new Turns()
  /** True while the server works on a command of the client, which may wait for a lock or for a change. */
  isServingClient = false

  constructor(server: ServerAddress, client: RelayClient) {
    this.wire = new Wire(server, mongodbDecoder(), client)
  }

  get isUsable(): boolean {
    return !this.wire.isClosed && !this.wire.isOpaque
  }

  /** Undefined if the server closes the connection. */
  exchange(bytes: Buffer): Promise<Frame<MongodbMessage> | undefined> {
    return this.turns.take(async () => (await this.wire.exchange(bytes, () => true))[0])
  }

  async query<Result>(database: string, text: string, parameters: readonly unknown[] = []): Promise<Result> {
    const codec = mongodbCodec(database)
    const reply = await this.exchange(Buffer.from(codec.encode(text, parameters)))
    if (reply === undefined) throw new Error('MongoDB closed the connection.')
    const outcome = codec.decode(reply.bytes)[0]!
    if ('error' in outcome) throw outcome.error
    return outcome.value as Result
  }
}
