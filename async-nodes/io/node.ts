import type { NodeId, Tagged } from '../../sim/machine/machine.ts'
import { decodeData, encodeData } from '../data.ts'
import type { AsyncNode, NodeNote } from '../types.ts'
import { fatal, type IoHost } from './host.ts'
import { Link } from './link.ts'
import { joinMesh } from './mesh.ts'
import { type Handlers, startServer } from './server.ts'
import { parseSocketUrl, RoleSocket } from './sockets.ts'
import { JournalStorage } from './storage.ts'
import { MESH_PORT } from '../../sim/machine/kernel.ts'
import { TYPE_FIELD } from '../../sim/traffic/message-names.ts'

export interface NodeOptions extends Pick<Handlers, 'isExpected'> {
  /** The nodes of the same role, in order. They include this node unless it is the newcomer. */
  readonly members: readonly NodeId[]
  readonly aliases: ReadonlyMap<string, readonly NodeId[]>
  /** The notes of all nodes of the run. */
  readonly notes: NodeNote[]
}

/** The message of `node.send`. Sockets of `node:dgram` send others. */
export interface Datagram extends Tagged {
  readonly encoded?: string
}

/** Creates the argument of `start`, during the node's turn. Its methods also work when they are detached from it. */
export function createNode(host: IoHost, { members, notes, aliases, isExpected }: NodeOptions): AsyncNode {
  const { id, program } = host
  const handlers: Handlers = { isExpected }
  const mustBeFirstCall = (name: string, isRepeated: boolean): void => {
    if (isRepeated) throw fatal('ERR_PETREL_LISTENING', `node.${name} was called twice on ${id}. Use one listener.`)
  }
  return {
    id,
    peers: members.filter((member) => member !== id),
    fetch: fetch.bind(undefined),
    storage: new JournalStorage(host),
    send: (to, data) => {
      host.guard()
      const encoded = encodeData(data, 'The message')
      const datagram: Datagram = { type: TYPE_FIELD.exec(encoded)?.[1] ?? 'message', encoded }
      const receiver = host.resolve(to)
      if (aliases.has(receiver))
        throw fatal('ERR_PETREL_UNKNOWN_HOST', `A gateway forwards no datagrams. Send to one node of "${to}" instead.`)
      host.kernel.locate(datagram)
      program.ctx.send(receiver, datagram)
    },
    onMessage: (listener) => {
      const earlier = program.onDatagram
      program.onDatagram = (from, message: Datagram) => {
        earlier?.(from, message)
        if (message.encoded !== undefined) listener(decodeData(message.encoded) as never, from)
      }
    },
    connect: (to) => new RoleSocket(Link.dial(host, parseSocketUrl(/^\w+:\/\//.test(to) ? to : `ws://${to}`))),
    listen: (listener) => {
      mustBeFirstCall('listen', handlers.onLink !== undefined)
      handlers.onLink = (link) => listener(new RoleSocket(link))
      startServer(host, handlers)
    },
    serve: (handler) => {
      mustBeFirstCall('serve', handlers.onRequest !== undefined)
      handlers.onRequest = handler
      startServer(host, handlers)
    },
    mesh: (listener) => {
      mustBeFirstCall('mesh', program.listensTo(`port ${MESH_PORT}`))
      joinMesh(host, members.includes(id) ? members.slice(0, members.indexOf(id)) : members, listener)
    },
    import: async <Module>(specifier: string) => {
      host.guard()
      const { loader } = program.family.members[0]!
      return (await loader.importFrom(program.place.seen(program.spec.file), String(specifier))) as Module
    },
    note: (event, detail) => {
      host.guard()
      const encoded = encodeData(detail, 'The detail of the note')
      notes.push({ node: id, event, detail: decodeData(encoded) })
      program.ctx.note(event, detail === undefined ? undefined : (JSON.parse(encoded) as object))
    },
  }
}
