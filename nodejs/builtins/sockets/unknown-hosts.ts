import { type Channel, channel } from 'node:diagnostics_channel'

/** Publishes each host name that a program looks up and the simulation does not have. */
export const unknownHosts: Channel = channel('petrel.unknown-host')
