import { z } from 'zod'
import type { Schema } from '../../../sim/machine/protocol.ts'
import { CLUSTER_ACTIONS } from './cluster-change.ts'
import type { RaftMessage } from './messages.ts'
import { MAX_SESSION_LENGTH } from './refusal.ts'

/** Schemas for messages from the network. Their size limits stop a peer from exhausting a server's memory. */
export type RaftSchemas = {
  readonly [Type in Exclude<RaftMessage['type'], 'Withdraw'>]: Schema<Extract<RaftMessage, { readonly type: Type }>>
}

const MAX_SERVERS = 64
const MAX_ENTRIES = 1_024
const MAX_CHUNK_BYTES = 1 << 20
const count = z.int().nonnegative()
const index = count
const term = count
const nodeId = z.string().max(64)
const session = z.string().max(MAX_SESSION_LENGTH)
const address = z.strictObject({ host: z.string().min(1).max(255), port: z.int().min(1).max(65_535) })
/** Lists every server ever added, so `MAX_SERVERS` does not apply. */
const addresses = z.record(nodeId, address.nullable()).optional()

const serverStatus = z.strictObject({
  role: z.enum(['follower', 'pre-candidate', 'candidate', 'leader']),
  term,
  leader: nodeId.nullable(),
  lastIndex: index,
  commitIndex: index,
  lastApplied: index,
  snapshotIndex: index,
  servers: z.array(nodeId).max(MAX_SERVERS),
  addresses,
})

const adminSchemas = {
  Status: z.strictObject({ type: z.literal('Status'), serial: count }),
  StatusReply: serverStatus.extend({ type: z.literal('StatusReply'), serial: count }),
  // Any command passes, so that the agent can answer an invalid one with the state machine's reason.
  Ask: z.strictObject({ type: z.literal('Ask'), id: count, command: z.unknown() }),
}

function replySchema(answer: z.ZodType): z.ZodType {
  const reply = { type: z.literal('ClientReply'), session, serial: count }
  return z.discriminatedUnion('status', [
    z.strictObject({ ...reply, status: z.literal('ok'), answer }),
    z.strictObject({ ...reply, status: z.literal('session opened'), opened: session }),
    z.strictObject({ ...reply, status: z.literal('session expired') }),
    z.strictObject({
      ...reply,
      status: z.literal('not leader'),
      leader: nodeId.nullable(),
      address: address.optional(),
    }),
    z.strictObject({ ...reply, status: z.literal('busy') }),
    z.strictObject({ ...reply, status: z.enum(['refused', 'full']), reason: z.string().max(1_024) }),
  ])
}

function outcomeSchema(answer: z.ZodType): z.ZodType {
  return z.discriminatedUnion('outcome', [
    z.strictObject({ outcome: z.literal('ok'), answer: answer.nullable() }),
    z.strictObject({ outcome: z.enum(['failed', 'unknown']), reason: z.string() }),
    z.strictObject({
      outcome: z.literal('status'),
      servers: z.array(z.strictObject({ server: nodeId, status: serverStatus.nullable() })),
    }),
  ])
}

/**
 * Builds message schemas from the schemas of a state machine's commands and results. This is expensive, so call it
 * once.
 */
export function raftSchemas(command: z.ZodType, answer: z.ZodType): RaftSchemas {
  const request = { session, serial: count }
  const servers = z.array(nodeId).max(MAX_SERVERS)
  const entry = z.strictObject({
    term,
    session,
    serial: count,
    command: command.nullable(),
    servers: servers.nullable(),
    addresses,
    stampMs: count,
  })
  const schemas = {
    RequestVote: z.strictObject({
      type: z.literal('RequestVote'),
      term,
      lastLogIndex: index,
      lastLogTerm: term,
      leadershipTransfer: z.boolean(),
    }),
    RequestVoteReply: z.strictObject({ type: z.literal('RequestVoteReply'), term, granted: z.boolean() }),
    PreVote: z.strictObject({ type: z.literal('PreVote'), term, lastLogIndex: index, lastLogTerm: term }),
    PreVoteReply: z.strictObject({
      type: z.literal('PreVoteReply'),
      term,
      granted: z.boolean(),
      addresses,
      leader: nodeId.optional(),
    }),
    AppendEntries: z.strictObject({
      type: z.literal('AppendEntries'),
      term,
      round: count,
      prevLogIndex: index,
      prevLogTerm: term,
      entries: z.array(entry).max(MAX_ENTRIES),
      leaderCommit: index,
    }),
    AppendEntriesReply: z.strictObject({
      type: z.literal('AppendEntriesReply'),
      term,
      requestTerm: term,
      round: count,
      prevLogIndex: index,
      success: z.boolean(),
      matchIndex: index,
      conflictTerm: term,
      conflictIndex: index,
    }),
    InstallSnapshot: z.strictObject({
      type: z.literal('InstallSnapshot'),
      term,
      round: count,
      lastIndex: index,
      lastTerm: term,
      offset: count,
      bytes: z.custom<Uint8Array>((bytes) => bytes instanceof Uint8Array && bytes.length <= MAX_CHUNK_BYTES),
      done: z.boolean(),
    }),
    InstallSnapshotReply: z.strictObject({
      type: z.literal('InstallSnapshotReply'),
      term,
      requestTerm: term,
      round: count,
      lastIndex: index,
      offset: count,
      receivedBytes: count,
      installed: z.boolean(),
    }),
    TimeoutNow: z.strictObject({ type: z.literal('TimeoutNow'), term }),
    ReadIndex: z.strictObject({ type: z.literal('ReadIndex'), ...request }),
    ReadIndexReply: z.strictObject({ type: z.literal('ReadIndexReply'), ...request, readIndex: index }),
    OpenSession: z.strictObject({ type: z.literal('OpenSession'), ...request }),
    ClientRequest: z.strictObject({ type: z.literal('ClientRequest'), ...request, command }),
    ClusterRequest: z.strictObject({
      type: z.literal('ClusterRequest'),
      ...request,
      change: z.strictObject({ action: z.enum(CLUSTER_ACTIONS), server: nodeId, address: address.optional() }),
    }),
    ClientReply: replySchema(answer),
    Durable: z.strictObject({ type: z.literal('Durable'), term, index }),
    ...adminSchemas,
    Quota: z.strictObject({ type: z.literal('Quota'), bytes: count }),
    NextSlice: z.strictObject({ type: z.literal('NextSlice'), lastIndex: index }),
    Answered: z.strictObject({ type: z.literal('Answered'), id: count, result: outcomeSchema(answer) }),
  }
  return schemas as unknown as RaftSchemas
}
