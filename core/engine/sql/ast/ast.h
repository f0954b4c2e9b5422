// Includes the definitions of all syntax tree nodes. See node.h for the conventions they share.
#pragma once

#include "core/engine/sql/ast/admin.h"
#include "core/engine/sql/ast/ddl.h"
#include "core/engine/sql/ast/expression.h"
#include "core/engine/sql/ast/program.h"
#include "core/engine/sql/ast/reference_system.h"
#include "core/engine/sql/ast/select.h"
#include "core/engine/sql/ast/statement.h"
#include "core/engine/sql/ast/tablespace.h"
#include "core/engine/sql/ast/trigger.h"
