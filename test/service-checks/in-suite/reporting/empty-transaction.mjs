// The writes bypass their transaction. Two further writing routes have no test.
import { test } from 'node:test'
import express from 'express'
import { app, query, route, start, transaction } from '../mature/kit.mjs'

route('POST /orders', () =>
  transaction(async () => {
    await query('UPDATE products SET stock = stock - 2')
    await query('INSERT INTO orders (quantity) VALUES (2)')
  }),
)
const answer = (_request, response) => response.end()
app.use('/shops/:shop', express.Router().delete('/items/:item', answer).get('/items', answer))
app.use('/admin', express().put('/settings', answer))

const expect = await start(
  { products: 'id int PRIMARY KEY, stock int', orders: 'id serial, quantity int' },
  'INSERT INTO products VALUES (1, 10)',
)
test('orders', () => expect(200, 'POST /orders'))
