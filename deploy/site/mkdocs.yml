site_name: SwarmOrleans
docs_dir: ../../artifacts/obj/site
site_dir: ../../artifacts/site
# So that any web server can serve it, below any path.
use_directory_urls: false
theme:
  name: readthedocs
  # It would be loaded from another site.
  highlightjs: false
extra_css: [site.css]
markdown_extensions:
  - toc: {permalink: "#"}
hooks: [hooks.py]
