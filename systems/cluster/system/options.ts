/** What an operator can ask of `setup`, `up`, `node` and `client`, as far as memberships see it. */
import type { Log } from '../../../runtime/log/log.ts'
import type { CertificateFiles } from '../../../runtime/tls/node-certificates.ts'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'

export type Addresses = Readonly<Record<NodeId, Address>>

/** The files of a disk, by path. */
export type DiskFiles = ReadonlyMap<string, Uint8Array>

/** A `worker` only stores data, a `gateway` only serves clients, and a `hybrid` does both. */
export const NODE_ROLES = ['hybrid', 'worker', 'gateway'] as const

export type NodeRole = (typeof NODE_ROLES)[number]

export interface SetUpOptions {
  readonly addresses: Addresses
  readonly clients: number
  /** Virtual nodes per node, for systems with a ring. */
  readonly tokens?: number | undefined
  /** Overrides for the default parameters. */
  readonly parameters?: Readonly<Record<string, unknown>> | undefined
  /** Whether `parameters` also replace those of an existing setup. */
  readonly replacesParameters?: boolean
  /** Whether the nodes will run in containers. */
  readonly isCompose?: boolean
  /** Overwrites an existing configuration. Data is never overwritten. */
  readonly force?: boolean
  /** Enables mutual TLS. A cluster that has it keeps it. */
  readonly tls?: boolean | undefined
  /** Lets nodes beyond loopback run without TLS, and serve HTTP without a credential. */
  readonly insecure?: boolean | undefined
  /** Whether the nodes already keep their data in volumes of containers, which the directory does not show. */
  readonly hasVolumes?: boolean | undefined
  /** The initial disk of each server, when a backup is restored. */
  readonly disks?: ReadonlyMap<NodeId, DiskFiles> | undefined
}

export interface SetUpFlags {
  readonly clients?: number
  readonly tokens?: number
  readonly replicas?: number
  readonly folder?: readonly string[]
  readonly compose?: boolean
  readonly force?: boolean
}

export interface UpFlags {
  readonly tokens?: number
  readonly replicas?: number
  /** Watched by the first node. */
  readonly folder?: string
  /** A checkpoint folder to restore into a new cluster. */
  readonly restore?: string
}

/** Server options that do not come from the configuration file. */
export interface ServerWishes {
  /** The id of a planted bug. */
  readonly bug?: string | undefined
  /** The folder to write a recording to. */
  readonly record?: string | undefined
  /** A folder to watch, for systems that store files. */
  readonly folder?: string | undefined
  readonly role?: NodeRole | undefined
  /** A TLS certificate to present to clients instead of the cluster's own. */
  readonly certificate?: CertificateFiles | undefined
  /** An additional listen address, for clients only. */
  readonly clientListen?: Address | undefined
  /** The host names that HTTP requests may use, besides loopback and the node's own. */
  readonly allowedHosts?: readonly string[] | undefined
  /** Allows listening beyond loopback without TLS. */
  readonly insecure?: boolean | undefined
  /** The log for the services that run beside the machine. */
  readonly log?: Log | undefined
  /** Receives an error message if recording fails. */
  readonly onProblem?: ((sentence: string) => void) | undefined
}

/** The command-line options of a standalone node, which joins a cluster without `petrel setup`. */
export interface OwnWords {
  readonly port?: number
  /** The URL that the node advertises. */
  readonly host?: string
  readonly listen?: readonly string[]
  readonly seeds?: readonly string[]
  readonly tokens?: number
  readonly replicas?: number
  /** A parameters file, in the format that setup writes. */
  readonly parameters?: string
  readonly data?: string
  /** The file of the cluster's key, copied from another node. */
  readonly key?: string
  /** Lets a node without data and seeds create a cluster. */
  readonly newCluster?: boolean
}

export interface NodeFlags extends OwnWords {
  /** The address for `/metrics` and `/healthz`. */
  readonly metrics?: Address
  /** The folder to watch and index. */
  readonly folder?: string
  readonly role?: NodeRole
}

export interface ClientOptions {
  readonly config?: string
  readonly directory?: string
  readonly name: string
  /** Whether `--name` was given, and is not just its default. */
  readonly hasName?: boolean
  readonly timeout?: number
  readonly key?: string
  readonly json?: boolean
  /** The node to contact, or the address of the server being added. */
  readonly address?: string
  /** Serves the web page on this port or address instead. */
  readonly http?: string
  readonly allowedHosts?: readonly string[]
  readonly insecure?: boolean
  /** Removes a dead node although only dead nodes may hold some writes. */
  readonly force?: boolean
}
