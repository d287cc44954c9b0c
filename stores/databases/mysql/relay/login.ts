/** A client has answered the greeting of another connection, so the relay makes the server challenge it again. */
import { MysqlFields } from '../../../../sim/protocols/mysql-values.ts'
import { CAPABILITIES, LOGIN_HEAD_BYTES } from '../../../../sim/protocols/mysql.ts'

export interface Login {
  readonly user: string
  readonly database: string
  /** The client's own. */
  readonly capabilities: number
  /** For the server. */
  readonly body: Buffer
}

/** A server answers a plugin that it does not expect with the right one, and with a challenge. */
const UNKNOWN_PLUGIN = Buffer.from('petrel\0')
const AUTH_SWITCH = 0xfe
const NONCE_BYTES = 20
const CHARSET_BYTES = 2

/** With the `known` capabilities of a connection, the packet is COM_CHANGE_USER. */
export function readLogin(packet: Uint8Array, known?: number): Login {
  const isFirst = known === undefined
  const capabilities = known ?? new MysqlFields(packet).integer(4)
  const fields = new MysqlFields(packet.subarray(isFirst ? LOGIN_HEAD_BYTES : 1))
  const user = fields.string()
  fields.value()
  const database = !isFirst || capabilities & CAPABILITIES.connectWithDatabase ? fields.string() : ''
  if (!isFirst) fields.bytes(CHARSET_BYTES)
  const head = packet.subarray(0, packet.length - fields.rest.length)
  if (capabilities & CAPABILITIES.pluginAuth) fields.string()
  const body = Buffer.concat([head, UNKNOWN_PLUGIN, fields.rest])
  if (isFirst) body.writeInt32LE(capabilities | CAPABILITIES.pluginAuth)
  return { user, database, capabilities, body }
}

/** Undefined unless the packet is a challenge. */
export function nonceOf(packet: Uint8Array): Uint8Array | undefined {
  const fields = new MysqlFields(packet)
  return fields.integer(1) === AUTH_SWITCH && fields.string() !== '' ? fields.bytes(NONCE_BYTES) : undefined
}

/** `greeting` includes the head of its packet. */
export function threadIdOf(greeting: Uint8Array): number {
  const fields = new MysqlFields(greeting.subarray(4))
  fields.string()
  return fields.integer(4)
}
