<?php
// Installs WordPress in the database `blog` on 127.0.0.1, publishes a post, and prints what a search for it finds.
const ABSPATH = '/usr/share/wordpress/', WP_INSTALLING = true, WP_HTTP_BLOCK_EXTERNAL = true, WP_SITEURL = 'http://127.0.0.1:9';
const DB_HOST = '127.0.0.1', DB_NAME = 'blog', DB_USER = 'blogger', DB_PASSWORD = 'words', DB_CHARSET = 'utf8mb4', DB_COLLATE = '';
function wp_mail() { return true; }
$table_prefix = 'wp_';
require ABSPATH . 'wp-settings.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';

wp_install('Tea', 'admin', 'admin@example.com', false, '', 'password');
$EZSQL_ERROR = [];  // The installation looks for tables before it creates them.
wp_insert_post(['post_title' => 'Oolong', 'post_content' => 'Steep it twice. 🍵', 'post_status' => 'publish']);
wp_cache_flush();
echo json_encode(['found' => wp_list_pluck(get_posts(['s' => 'steep']), 'post_content'),
                  'user' => wp_authenticate('admin', 'password')->user_email, 'errors' => $EZSQL_ERROR]);
