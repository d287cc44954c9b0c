import { MongoClient } from 'mongodb'
import { exit, MONGODB_URL } from '../connection.mjs'

const client = await MongoClient.connect(MONGODB_URL).catch(exit)
const counters = client.db().collection('counters')

export const increment = async () =>
  (await counters.findOneAndUpdate({ _id: 1 }, { $inc: { n: 1 } }, { returnDocument: 'after' })).n
