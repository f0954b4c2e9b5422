-- A sysbench script with the five transactions of TPC-C in the standard mix, without keying or think times.
-- tpcc_data.py creates the tables. A transaction that ends in a deadlock is repeated with new inputs.
-- At the end, each thread prints how many New-Order and Payment transactions it has committed.

sysbench.cmdline.options = {
   warehouses = {"The number of warehouses", 1},
   items = {"The number of items", 100000},
   customers = {"The number of customers in a district", 3000},
}

local DISTRICTS = 10
local SYLLABLES = {[0] = "BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING"}

local uniform = sysbench.rand.uniform
local connection, home
local new_orders, payments = 0, 0

local function execute(sql, ...)
   return connection:query(sql:format(...))
end

-- Returns the columns of the first row as strings, or nil if there is no row.
local function first_row(sql, ...)
   return connection:query_row(sql:format(...))
end

local function chance(percent)
   return uniform(1, 100) <= percent
end

-- Returns a skewed random number from 0 to count - 1 (NURand, clause 2.1.6). The mask shrinks with the table.
local function skewed(count, mask, standard_count)
   return (bit.bor(uniform(0, math.floor(mask * count / standard_count)), uniform(0, count - 1)) + 42) % count
end

local function random_customer()
   return skewed(sysbench.opt.customers, 1023, 3000) + 1
end

-- Returns another warehouse with the given probability, and otherwise the thread's own.
local function random_warehouse(remote_percent)
   local count = sysbench.opt.warehouses
   if count == 1 or not chance(remote_percent) then return home end
   return (home + uniform(0, count - 2)) % count + 1
end

-- Selects a customer by number or, in 60% of the cases, as the middle one of those with a last name.
local function find_customer(warehouse, district)
   if not chance(60) then return random_customer() end
   local name = skewed(math.min(1000, math.floor(sysbench.opt.customers / 3)), 255, 1000)
   local found = execute("SELECT c_id FROM customer WHERE c_w_id = %d AND c_d_id = %d AND c_last = '%s%s%s' ORDER BY c_first", warehouse,
                         district, SYLLABLES[math.floor(name / 100)], SYLLABLES[math.floor(name / 10) % 10], SYLLABLES[name % 10])
   local row
   for _ = 1, math.ceil(found.nrows / 2) do row = found:fetch_row() end
   return tonumber(row[1])
end

-- Returns the lines of a new order, sorted to avoid deadlocks. One order in 100 ends with an item that does not exist.
local function random_lines()
   local lines, all_local = {}, 1
   for number = 1, uniform(5, 15) do
      lines[number] = {item = skewed(sysbench.opt.items, 8191, 100000) + 1, supplier = random_warehouse(1), quantity = uniform(1, 10)}
      if lines[number].supplier ~= home then all_local = 0 end
   end
   table.sort(lines, function(a, b) return a.item < b.item end)
   if chance(1) then lines[#lines].item = sysbench.opt.items + 1 end
   return lines, all_local
end

-- Takes the item from the stock and adds it to the order. Returns false if the item does not exist.
local function add_line(district, order, number, line)
   local price = first_row("SELECT i_price, i_name, i_data FROM item WHERE i_id = %d", line.item)
   if price == nil then return false end
   local stock, info = first_row("SELECT s_quantity, s_dist_%02d, s_data FROM stock WHERE s_w_id = %d AND s_i_id = %d FOR UPDATE",
                                 district, line.supplier, line.item)
   local left = tonumber(stock) - line.quantity
   execute("UPDATE stock SET s_quantity = %d, s_ytd = s_ytd + %d, s_order_cnt = s_order_cnt + 1, s_remote_cnt = s_remote_cnt + %d " ..
           "WHERE s_w_id = %d AND s_i_id = %d", left >= 10 and left or left + 91, line.quantity, line.supplier == home and 0 or 1,
           line.supplier, line.item)
   execute("INSERT INTO order_line VALUES (%d, %d, %d, %d, %d, %d, NULL, %d, %.2f, '%s')",
           home, district, order, number, line.item, line.supplier, line.quantity, line.quantity * tonumber(price), info)
   return true
end

local function new_order()
   local district, customer = uniform(1, DISTRICTS), random_customer()
   local lines, all_local = random_lines()
   execute("BEGIN")
   execute("SELECT c_discount, c_last, c_credit, w_tax FROM warehouse JOIN customer ON c_w_id = w_id " ..
           "WHERE w_id = %d AND c_d_id = %d AND c_id = %d", home, district, customer)
   local order = tonumber((first_row("SELECT d_next_o_id, d_tax FROM district WHERE d_w_id = %d AND d_id = %d FOR UPDATE", home, district)))
   execute("UPDATE district SET d_next_o_id = %d WHERE d_w_id = %d AND d_id = %d", order + 1, home, district)
   execute("INSERT INTO orders VALUES (%d, %d, %d, %d, NOW(), NULL, %d, %d)", home, district, order, customer, #lines, all_local)
   execute("INSERT INTO new_order VALUES (%d, %d, %d)", home, district, order)
   for number, line in ipairs(lines) do
      if not add_line(district, order, number, line) then return execute("ROLLBACK") end
   end
   execute("COMMIT")
   new_orders = new_orders + 1
end

local function charge_customer(warehouse, district, customer, amount)
   local key = ("c_w_id = %d AND c_d_id = %d AND c_id = %d"):format(warehouse, district, customer)
   local credit = first_row("SELECT c_credit, c_first, c_last, c_address, c_phone, c_since, c_credit_lim, c_discount, c_balance " ..
                            "FROM customer WHERE %s FOR UPDATE", key)
   local remark = credit == "BC" and (", c_data = LEFT(CONCAT('%d %d %d %.2f ', c_data), 500)"):format(customer, district, warehouse, amount) or ""
   execute("UPDATE customer SET c_balance = c_balance - %.2f, c_ytd_payment = c_ytd_payment + %.2f, c_payment_cnt = c_payment_cnt + 1%s WHERE %s",
           amount, amount, remark, key)
end

local function payment()
   local district, amount = uniform(1, DISTRICTS), uniform(100, 500000) / 100
   local customer_warehouse = random_warehouse(15)
   local customer_district = customer_warehouse == home and district or uniform(1, DISTRICTS)
   execute("BEGIN")
   execute("UPDATE warehouse SET w_ytd = w_ytd + %.2f WHERE w_id = %d", amount, home)
   local warehouse_name = first_row("SELECT w_name, w_address FROM warehouse WHERE w_id = %d", home)
   execute("UPDATE district SET d_ytd = d_ytd + %.2f WHERE d_w_id = %d AND d_id = %d", amount, home, district)
   local district_name = first_row("SELECT d_name, d_address FROM district WHERE d_w_id = %d AND d_id = %d", home, district)
   local customer = find_customer(customer_warehouse, customer_district)
   charge_customer(customer_warehouse, customer_district, customer, amount)
   execute("INSERT INTO history VALUES (NULL, %d, %d, %d, %d, %d, NOW(), %.2f, '%s    %s')",
           customer_warehouse, customer_district, customer, home, district, amount, warehouse_name, district_name)
   execute("COMMIT")
   payments = payments + 1
end

local function order_status()
   local district = uniform(1, DISTRICTS)
   execute("BEGIN")
   local customer = find_customer(home, district)
   execute("SELECT c_balance, c_first, c_last FROM customer WHERE c_w_id = %d AND c_d_id = %d AND c_id = %d", home, district, customer)
   local order = first_row("SELECT o_id, o_entry_d, o_carrier_id FROM orders WHERE o_w_id = %d AND o_d_id = %d AND o_c_id = %d " ..
                           "ORDER BY o_id DESC LIMIT 1", home, district, customer)
   execute("SELECT ol_i_id, ol_supply_w_id, ol_quantity, ol_amount, ol_delivery_d FROM order_line " ..
           "WHERE ol_w_id = %d AND ol_d_id = %d AND ol_o_id = %s", home, district, order)
   execute("COMMIT")
end

-- Delivers the oldest new order of a district. All reads lock, because the order may be newer than a snapshot.
local function deliver(district, carrier)
   local order = first_row("SELECT no_o_id FROM new_order WHERE no_w_id = %d AND no_d_id = %d ORDER BY no_o_id LIMIT 1 FOR UPDATE", home, district)
   if order == nil then return end
   local order_key = ("o_w_id = %d AND o_d_id = %d AND o_id = %s"):format(home, district, order)
   local lines_key = ("ol_w_id = %d AND ol_d_id = %d AND ol_o_id = %s"):format(home, district, order)
   execute("DELETE FROM new_order WHERE no_w_id = %d AND no_d_id = %d AND no_o_id = %s", home, district, order)
   local customer = first_row("SELECT o_c_id FROM orders WHERE %s FOR UPDATE", order_key)
   execute("UPDATE orders SET o_carrier_id = %d WHERE %s", carrier, order_key)
   execute("UPDATE order_line SET ol_delivery_d = NOW() WHERE %s", lines_key)
   local total = first_row("SELECT SUM(ol_amount) FROM order_line WHERE %s FOR UPDATE", lines_key)
   execute("UPDATE customer SET c_balance = c_balance + %s, c_delivery_cnt = c_delivery_cnt + 1 WHERE c_w_id = %d AND c_d_id = %d AND c_id = %s",
           total, home, district, customer)
end

local function delivery()
   local carrier = uniform(1, 10)
   execute("BEGIN")
   for district = 1, DISTRICTS do deliver(district, carrier) end
   execute("COMMIT")
end

local function stock_level()
   local district = uniform(1, DISTRICTS)
   execute("BEGIN")
   local next_order = tonumber((first_row("SELECT d_next_o_id FROM district WHERE d_w_id = %d AND d_id = %d", home, district)))
   execute("SELECT COUNT(DISTINCT s_i_id) FROM order_line JOIN stock ON s_w_id = ol_w_id AND s_i_id = ol_i_id " ..
           "WHERE ol_w_id = %d AND ol_d_id = %d AND ol_o_id BETWEEN %d AND %d AND s_quantity < %d",
           home, district, next_order - 20, next_order - 1, uniform(10, 20))
   execute("COMMIT")
end

local function random_transaction()
   local draw = uniform(1, 100)
   return draw <= 45 and new_order or draw <= 88 and payment or draw <= 92 and order_status or draw <= 96 and delivery or stock_level
end

function thread_init()
   connection = sysbench.sql.driver():connect()
   home = sysbench.tid % sysbench.opt.warehouses + 1
end

local unfinished  -- The type of a transaction that must be repeated, so that deadlocks do not change the mix.

function event()
   unfinished = unfinished or random_transaction()
   unfinished()
   unfinished = nil
end

function sysbench.hooks.before_restart_event()
   execute("ROLLBACK")
end

function thread_done()
   io.write(("committed: %d new orders, %d payments\n"):format(new_orders, payments))
   connection:disconnect()
end
