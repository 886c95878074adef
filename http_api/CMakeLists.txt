dockherd_folder(http_api WITH http LINKS dockherd_http)
