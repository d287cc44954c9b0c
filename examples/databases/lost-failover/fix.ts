import { createServer } from 'node:http'
import { MongoClient } from 'mongodb'

// Every future primary has the writes that a majority has acknowledged.
const client = new MongoClient('mongodb://db1,db2,db3/test?replicaSet=rs0&w=majority')
const orders = client.db().collection<{ _id: string }>('orders')

createServer((request, response) => {
  orders.insertOne({ _id: request.url!.replace('/orders/', '') }).then(
    () => response.writeHead(201).end(),
    (error: Error) => response.writeHead(500).end(error.message),
  )
}).listen(3000)
